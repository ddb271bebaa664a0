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
    if (command instanceof Command.Grant) {
      return USER;
    } else if (command instanceof Command.Revoke revoke) {
      return revoke.cause() == RevokeCause.EXPIRED ? List.of() : toEnd(revoke.leaseIds());
    } else if (command instanceof Command.Transact transact) {
      return TxnPermissions.of(transact.txn());
    } else if (command instanceof Command.Acquire acquire) {
      List<RequiredPermission> needs = new ArrayList<>();
      acquire
          .rule()
          .rivals()
          .forEach(
              prefix ->
                  needs.add(new RequiredPermission.Keys(Verb.READ, KeyBounds.prefix(prefix))));
      // A reader's key is not among its rivals, and a release reads it.
      if (acquire.rule().mode() == QueueRule.Mode.READ) {
        needs.add(new RequiredPermission.Keys(Verb.READ, KeyBounds.single(acquire.key())));
      }
      needs.add(new RequiredPermission.Keys(Verb.WRITE, KeyBounds.single(acquire.key())));
      needs.add(new RequiredPermission.RenewLease(acquire.leaseId()));
      if (acquire.options().priority() != 0) {
        needs.add(
            new RequiredPermission.Keys(
                Verb.WRITE, KeyBounds.prefix(acquire.rule().rivals().get(0))));
      }
      return needs;
    } else if (command instanceof Command.HandOver ask) {
      RequiredPermission queue =
          new RequiredPermission.Keys(Verb.WRITE, KeyBounds.prefix(ask.prefix()));
      return ask.withinMillis() == 0
          ? List.of(queue)
          : List.of(queue, new RequiredPermission.RevokeLease(ask.leaseId()));
    } else if (command instanceof Command.Release release) {
      return List.of(
          new RequiredPermission.Keys(Verb.WRITE, KeyBounds.single(release.key())),
          new RequiredPermission.RevokeLease(release.endedLeaseId()));
    } else if (command instanceof Command.Compact
        || command instanceof Command.SetAlarm
        || command instanceof Command.ChangeAuth) {
      return ADMIN;
    } else if (command instanceof Command.ChangeMembers change) {
      return isOfMembers(change.change()) ? List.of() : ADMIN;
    } else if (command instanceof Command.Checkpoint
        || command instanceof Command.RegisterMember
        || command instanceof Command.SetClusterVersion
        || command instanceof Command.BindIncarnation
        || command instanceof Command.StopRenewals
        || command instanceof Command.CompleteRestore) {
      return List.of();
    }
    throw new IllegalStateException("no rule for " + command);
  }

  /** Returns whether the leader proposes a change on its own behalf. */
  private static boolean isOfMembers(MemberChange change) {
    return change instanceof MemberChange.Bootstrap
        || change instanceof MemberChange.Joined
        || change instanceof MemberChange.Left;
  }

  private static List<RequiredPermission> toEnd(LeaseIds leaseIds) {
    List<RequiredPermission> needs = new ArrayList<>(leaseIds.size());
    for (int i = 0; i < leaseIds.size(); i++) {
      needs.add(new RequiredPermission.RevokeLease(leaseIds.get(i)));
    }
    return needs;
  }
}
