package io.leasehold.server.auth;

import io.leasehold.core.auth.AuthMode;
import io.leasehold.core.auth.AuthState;
import io.leasehold.core.auth.DenialReason;
import io.leasehold.core.auth.RequiredPermission;
import io.leasehold.core.auth.User;
import io.leasehold.core.key.KeyListener;
import io.leasehold.core.key.KeyView;
import io.leasehold.core.lease.Lease;
import io.leasehold.core.lease.LeaseTable;
import io.leasehold.core.time.NanoClock;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.route.RequestRouter;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which leases a caller may renew, on the member that the client is connected to.
 *
 * <p>Ownership is read from the lease itself. For another user, the verdict on the lease's keys is
 * cached until the keys or permissions change. Computing it requires a disk read, which the renewal
 * waits for. Any thread.
 */
public final class RenewalAuthorizer {
  private static final String REQUEST = "LeaseKeepAlive";
  private static final long[] NONE = {};

  /** The result of the permission check for one lease. */
  private enum Finding {
    ALLOWED,
    REFUSED,
    MISSING
  }

  /** Receives the decision about leases; once, on any thread. */
  public interface Decision {
    /**
     * Receives the decision.
     *
     * @param allowed leases that the caller may renew
     * @param refused leases that it may not renew
     * @param missing leases that do not exist
     */
    void decided(long[] allowed, long[] refused, long[] missing);
  }

  private final AccessChecker access;
  private final LeaseTable leases;
  private final KeyViewExecutor views;
  private final RequestRouter router;
  private final DryRunDenialLog reports;
  private final @Nullable AuditLog audit;
  private final RenewalPermissionCache verdicts;

  /**
   * @param audit records each lease whose renewal is refused; null when there is none
   */
  public RenewalAuthorizer(
      AccessChecker access,
      LeaseTable leases,
      KeyViewExecutor views,
      RequestRouter router,
      DryRunDenialLog reports,
      @Nullable AuditLog audit,
      NanoClock clock) {
    this.access = access;
    this.leases = leases;
    this.views = views;
    this.router = router;
    this.reports = reports;
    this.audit = audit;
    this.verdicts = new RenewalPermissionCache(clock);
  }

  /** Returns the listener that must receive all key changes. */
  public KeyListener keyListener() {
    return verdicts;
  }

  /**
   * Moves the leases that in-memory state shows to be renewable to the front; {@link #decide}
   * handles the rest. Keeps the order if all may be renewed. Costs one volatile read while
   * permissions are not enforced.
   *
   * @return how many may be renewed
   */
  public int sift(Caller caller, long[] leaseIds, int count) {
    AuthState auth = access.auth();
    if (auth.mode() == AuthMode.OFF) {
      return count;
    }
    User user = caller.userIn(auth);
    boolean isReported = auth.mode() == AuthMode.REPORT_ONLY;
    long[] sifted = isReported ? Arrays.copyOf(leaseIds, count) : leaseIds;
    int allowed = user == null ? 0 : sift(user, auth, sifted, count);
    if (!isReported) {
      return allowed;
    }
    if (allowed < count) {
      report(caller, auth, Arrays.copyOfRange(sifted, allowed, count));
    }
    return count;
  }

  private int sift(User user, AuthState auth, long[] leaseIds, int count) {
    if (user.isAdmin()) {
      return count;
    }
    int allowed = 0;
    long[] others = null;
    for (int i = 0; i < count; i++) {
      long leaseId = leaseIds[i];
      if (Boolean.TRUE.equals(known(user, auth, leaseId))) {
        leaseIds[allowed++] = leaseId;
      } else {
        others = others == null ? new long[count - i] : others;
        others[i - allowed] = leaseId;
      }
    }
    if (others != null) {
      System.arraycopy(others, 0, leaseIds, allowed, count - allowed);
    }
    return allowed;
  }

  /** Returns the verdict on a lease from memory; null if unknown. */
  private @Nullable Boolean known(User user, AuthState auth, long leaseId) {
    Lease lease = leases.get(leaseId);
    if (lease == null) {
      return null; // this member may be behind
    }
    long owner = lease.owner();
    if (owner == user.id() || (owner == User.NO_ID && !lease.mayHaveKeys())) {
      return true;
    }
    return verdicts.find(lease, user, auth);
  }

  private void report(Caller caller, AuthState auth, long[] leaseIds) {
    if (caller.user().isEmpty()) {
      reports.wouldRefuse(caller, REQUEST, DenialReason.NO_USER);
    } else {
      decide(
          caller,
          auth,
          leaseIds,
          true,
          (allowed, refused, missing) -> {
            if (refused.length > 0) {
              reports.wouldRefuse(caller, REQUEST, DenialReason.NO_RIGHT);
            }
          },
          error -> {});
    }
  }

  /**
   * Checks permissions for leases, reading the disk if needed. Refused or missing leases are
   * rechecked after a read barrier, since this member may lag.
   *
   * @param caller must name a user
   * @param failed called instead if no decision is possible now
   */
  public void decide(
      Caller caller, long[] leaseIds, Decision decision, Consumer<EtcdError> failed) {
    AuthState auth = access.auth();
    User user = caller.userIn(auth);
    boolean areRefusedAnew =
        user != null
            && Arrays.stream(leaseIds)
                .allMatch(leaseId -> Boolean.FALSE.equals(known(user, auth, leaseId)));
    if (areRefusedAnew) {
      decision.decided(NONE, leaseIds, NONE);
    } else {
      decide(
          caller,
          auth,
          leaseIds,
          false,
          (allowed, refused, missing) -> {
            writeDown(caller, refused);
            decision.decided(allowed, refused, missing);
          },
          failed);
    }
  }

  /** A client that keeps retrying is logged once a second per lease. */
  private void writeDown(Caller caller, long[] refused) {
    if (audit != null) {
      for (long leaseId : refused) {
        audit.refused(
            caller, REQUEST, "ID=" + Long.toHexString(leaseId), EtcdError.PERMISSION_DENIED);
      }
    }
  }

  /**
   * @param isFinal whether a denial stands without a recheck after a read barrier
   */
  private void decide(
      Caller caller,
      AuthState auth,
      long[] leaseIds,
      boolean isFinal,
      Decision decision,
      Consumer<EtcdError> failed) {
    Search search = new Search(caller, auth, leaseIds);
    views.read(
        view -> {
          search.look(view);
          if (isFinal || search.isAllAllowed()) {
            decision.decided(
                search.found(Finding.ALLOWED),
                search.found(Finding.REFUSED),
                search.found(Finding.MISSING));
          } else {
            router.readBarrier(
                () -> decide(caller, access.auth(), leaseIds, true, decision, failed),
                failure -> failed.accept(EtcdError.of(failure)));
          }
        },
        failed);
  }

  /** Checks which of the given leases a caller may renew. */
  private final class Search {
    private final Caller caller;
    private final long[] leaseIds;
    private final RenewalPermissionCache.Verdict note;
    private final Finding[] findings;

    Search(Caller caller, AuthState auth, long[] leaseIds) {
      this.caller = caller;
      this.leaseIds = leaseIds;
      this.note = verdicts.begin(caller.user(), auth, leaseIds);
      this.findings = new Finding[leaseIds.length];
    }

    /** Checks the leases in a view opened after the search began. */
    @SuppressWarnings("ReferenceEquality") // another lease may have the same ID
    void look(KeyView view) {
      for (int i = 0; i < leaseIds.length; i++) {
        long leaseId = leaseIds[i];
        Lease lease = leases.get(leaseId);
        boolean isAllowed =
            access.decide(caller, List.of(new RequiredPermission.RenewLease(leaseId)), view)
                == null;
        if (lease == null || leases.get(leaseId) != lease) {
          verdicts.drop(note, leaseId);
          findings[i] = Finding.MISSING;
        } else {
          verdicts.keep(note, lease, isAllowed);
          findings[i] = isAllowed ? Finding.ALLOWED : Finding.REFUSED;
        }
      }
    }

    boolean isAllAllowed() {
      return Arrays.stream(findings).allMatch(Finding.ALLOWED::equals);
    }

    long[] found(Finding finding) {
      return IntStream.range(0, leaseIds.length)
          .filter(i -> findings[i] == finding)
          .mapToLong(i -> leaseIds[i])
          .toArray();
    }
  }
}
