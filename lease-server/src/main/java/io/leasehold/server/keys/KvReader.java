package io.leasehold.server.keys;

import io.leasehold.core.auth.RequiredPermission;
import io.leasehold.core.command.Alarm;
import io.leasehold.core.key.KeyView;
import io.leasehold.raft.ReplicatedState;
import io.leasehold.server.auth.AccessChecker;
import io.leasehold.server.auth.Caller;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.memory.ReadTurn;
import io.leasehold.server.route.LocalReaders;
import io.leasehold.server.route.RequestRouter;
import io.leasehold.server.route.StartupCatchUp;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Runs a read of the KV service once this member's state is recent enough and the caller may read.
 */
public record KvReader(
    AccessChecker access,
    ReplicatedState state,
    RequestRouter router,
    StartupCatchUp startupCatchUp,
    LocalReaders localReaders,
    ReadAdmission admission) {
  KeyReads reads() {
    return admission.reads();
  }

  /** A read that waits for memory is checked again, but its read barrier still holds. */
  void read(
      List<RequiredPermission> needs,
      boolean isSerializable,
      boolean isSmall,
      ReadCall call,
      BiConsumer<KeyView, ReadTurn> read) {
    Caller caller = Caller.current();
    BiConsumer<KeyView, ReadTurn> readIfAllowed =
        (view, turn) -> {
          EtcdError refusal = isCorrupt() ? EtcdError.CORRUPT : access.refusal(caller, needs);
          if (refusal == null) {
            read.accept(view, turn);
          } else {
            call.answer().refuse(refusal);
          }
        };
    if (isSerializable && startupCatchUp.isOver()) {
      localReaders.whenCurrent(() -> admission.read(call, isSmall, readIfAllowed));
      return;
    }
    router.readBarrier(
        () -> admission.read(call, isSmall, readIfAllowed), call.answer()::failRouting);
  }

  /** Returns whether members have diverged: one could then return data that the others lack. */
  private boolean isCorrupt() {
    return state.alarms().stream().anyMatch(record -> record.alarm() == Alarm.CORRUPT);
  }
}
