package io.leasehold.core.state;

import io.leasehold.core.auth.RequiredPermission;
import io.leasehold.core.auth.TxnPermissions;
import io.leasehold.core.auth.Verb;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.LeaseIds;
import io.leasehold.core.command.RevokeCause;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.QueueRule;
import io.leasehold.core.member.MemberChange;
import java.util.ArrayList;
import java.util.List;

/** Lists the permissions that a client needs to have a command applied. Stateless. */
public final class CommandPermissions {
  private static final List<RequiredPermission> USER = List.of(RequiredPermission.Level.USER);
  private static final List<RequiredPermission> ADMIN = List.of(RequiredPermission.Level.ADMIN);

  private CommandPermissions() {}

  /**
   * Returns the permissions that a command requires; none for commands that only members propose.
   */
  public static List<RequiredPermission> of(Command command) {
    return switch (command.type()) {
      case GRANT -> USER;
      case REVOKE -> toRevoke((Command.Revoke) command);
      case TRANSACT -> TxnPermissions.of(((Command.Transact) command).txn());
      case ACQUIRE -> toAcquire((Command.Acquire) command);
      case HAND_OVER -> toHandOver((Command.HandOver) command);
      case RELEASE -> toRelease((Command.Release) command);
      case COMPACT, SET_ALARM, CHANGE_AUTH -> ADMIN;
      case CHANGE_MEMBERS ->
          isOfMembers(((Command.ChangeMembers) command).change()) ? List.of() : ADMIN;
      case STOP_RENEWALS,
          CHECKPOINT,
          REGISTER_MEMBER,
          COMPLETE_RESTORE,
          BIND_INCARNATION,
          SET_CLUSTER_VERSION,
          NO_OP ->
          List.of();
    };
  }

  private static List<RequiredPermission> toAcquire(Command.Acquire acquire) {
    List<RequiredPermission> needs = new ArrayList<>();
    acquire
        .rule()
        .readPrefixes()
        .forEach(
            prefix -> needs.add(new RequiredPermission.Keys(Verb.READ, KeyBounds.prefix(prefix))));
    // A reader's key is not under those, and a release reads it.
    if (acquire.rule().mode() == QueueRule.Mode.READ) {
      needs.add(new RequiredPermission.Keys(Verb.READ, KeyBounds.single(acquire.key())));
    }
    needs.add(new RequiredPermission.Keys(Verb.WRITE, KeyBounds.single(acquire.key())));
    needs.add(new RequiredPermission.RenewLease(acquire.leaseId()));
    if (acquire.options().priority() != 0) {
      needs.add(new RequiredPermission.Keys(Verb.WRITE, KeyBounds.prefix(acquire.rule().prefix())));
    }
    return needs;
  }

  private static List<RequiredPermission> toHandOver(Command.HandOver ask) {
    RequiredPermission queue =
        new RequiredPermission.Keys(Verb.WRITE, KeyBounds.prefix(ask.rule().prefix()));
    return ask.withinMillis() == 0
        ? List.of(queue)
        : List.of(queue, new RequiredPermission.RevokeLease(ask.leaseId()));
  }

  private static List<RequiredPermission> toRelease(Command.Release release) {
    return List.of(
        new RequiredPermission.Keys(Verb.WRITE, KeyBounds.single(release.key())),
        new RequiredPermission.RevokeLease(release.endedLeaseId()));
  }

  /** Returns whether the leader proposes a change on its own behalf. */
  private static boolean isOfMembers(MemberChange change) {
    return switch (change.type()) {
      case BOOTSTRAP, JOINED, LEFT -> true;
      case ADD, PROMOTE, UPDATE, REMOVE -> false;
    };
  }

  private static List<RequiredPermission> toRevoke(Command.Revoke revoke) {
    if (revoke.cause() == RevokeCause.EXPIRED) {
      return List.of();
    }
    LeaseIds leaseIds = revoke.leaseIds();
    List<RequiredPermission> needs = new ArrayList<>(leaseIds.size());
    for (int i = 0; i < leaseIds.size(); i++) {
      needs.add(new RequiredPermission.RevokeLease(leaseIds.get(i)));
    }
    return needs;
  }
}
