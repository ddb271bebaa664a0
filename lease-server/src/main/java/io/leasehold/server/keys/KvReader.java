package io.leasehold.server.keys;

import io.leasehold.core.auth.RequiredPermission;
import io.leasehold.core.command.Alarm;
import io.leasehold.core.key.KeyView;
import io.leasehold.raft.ReplicatedState;
import io.leasehold.server.auth.AccessChecker;
import io.leasehold.server.auth.Caller;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.call.KeyAnswer;
import io.leasehold.server.route.LocalReaders;
import io.leasehold.server.route.RequestRouter;
import io.leasehold.server.route.StartupCatchUp;
import java.util.List;
import java.util.function.Consumer;

/**
 * Runs a read of the KV service once this member's state is recent enough and the caller may read.
 */
public record KvReader(
    AccessChecker access,
    ReplicatedState state,
    RequestRouter router,
    StartupCatchUp startupCatchUp,
    LocalReaders localReaders,
    KeyReads reads) {
  void read(
      List<RequiredPermission> needs,
      boolean isSerializable,
      boolean isSmall,
      KeyAnswer<?> answer,
      Consumer<KeyView> read) {
    Caller caller = Caller.current();
    Consumer<KeyView> readIfAllowed =
        view -> {
          EtcdError refusal = access.refusal(caller, needs);
          if (refusal == null) {
            read.accept(view);
          } else {
            answer.refuse(refusal);
          }
        };
    if (isSerializable && startupCatchUp.isOver()) {
      localReaders.whenCurrent(() -> readNow(isSmall, answer, readIfAllowed));
      return;
    }
    router.readBarrier(() -> readNow(isSmall, answer, readIfAllowed), answer::failRouting);
  }

  /** Reads, unless members have diverged: one could then return data that the others lack. */
  private void readNow(boolean isSmall, KeyAnswer<?> answer, Consumer<KeyView> read) {
    if (state.alarms().stream().anyMatch(record -> record.alarm() == Alarm.CORRUPT)) {
      answer.refuse(EtcdError.CORRUPT);
    } else {
      reads.read(
          isSmall,
          view -> {
            // Clients cancel many calls at once; those reads must not delay other clients.
            if (!answer.isGivenUp()) {
              read.accept(view);
            }
          },
          answer::fail);
    }
  }
}
