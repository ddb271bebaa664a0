package io.leasehold.jepsen.check;

import java.util.Set;
import java.util.stream.Stream;

/** Names what runs check. A title that begins with S and a number is a safety rule. */
public enum Property {
  NEVER_EARLY("S1 never early", "no lease ends before its TTL is over"),
  BOUNDED_LATE("S2 bounded late", "a lease that is not renewed ends in time"),
  BOUNDED_EXTENSION("S2 bounded extension", "a leader change does not restart TTLs"),
  NO_RESURRECTION("S3 no resurrection", "a lease that has ended never lives again"),
  ATOMIC_ENDS("S7 atomic ends", "all keys of a lease are deleted at one revision"),
  DURABLE("S9 acknowledged means durable", "acknowledged writes are kept"),
  DETERMINISTIC_APPLY("S10 deterministic apply", "one leader a term, one state an index"),
  FENCING("fencing", "fencing tokens exclude former holders"),
  MUTUAL_EXCLUSION("mutual exclusion", "no two clients believe that they hold one lock"),
  REPORTED_TTLS("reported TTLs", "members report the correct remaining time"),
  COMPLETE_WATCHES("complete watches", "watches report all events, in order, once"),
  SERIALIZABLE("strict serializability", "transactions take effect in revision order"),
  LINEARIZABLE("linearizability", "single keys are linearizable, whatever the revisions"),
  REVOKE_REVISIONS("revoke revisions", "a revoke answers with the revision of its deletes"),
  RENEWALS_SUCCEED("renewals succeed", "a client that renews in time keeps its lease"),
  STABLE_LEADER("stable leader", "a leader gives way only if another can serve better"),
  RECOVERY("recovery", "all members serve again after the last fault"),
  NO_HANGS("no hangs", "no member stays alive without progress"),
  CLEAN_LOGS("clean logs", "no member logs a malfunction"),
  NO_CRASHES("no crashes", "no member stops without a reason"),
  ONE_HOLDER("one holder", "the Java client gives a lock to one session at a time"),
  GROWING_TOKENS("growing tokens", "each holder's token is larger than all before it"),
  BOUNDED_RESOURCES("bounded resources", "disk and memory stay within the documented bounds"),
  AVAILABILITY("availability", "a majority serves whenever it can talk"),
  // Only life-cycle runs check the rest.
  CHANGES_COMPLETE("changes complete", "a change of members ends in time"),
  AGREED_VOTERS("agreed voters", "all members agree with the operator on who votes"),
  CLIENTS_RECOVER("clients recover", "sessions get locks, and caches follow"),
  MISTAKES_CONTAINED("mistakes contained", "a member started by mistake never serves"),
  RUN_COMPLETES("run completes", "the test program itself does not fail");

  private final String title;
  private final String claim;

  Property(String title, String claim) {
    this.title = title;
    this.claim = claim;
  }

  public static Property titled(String title) {
    return Stream.of(values())
        .filter(property -> property.title.equals(title))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("no property " + title));
  }

  public String claim() {
    return claim;
  }

  /** Whether it has a time limit, which an overloaded machine can exceed. */
  public boolean isLiveness() {
    return Set.of(
            BOUNDED_LATE,
            BOUNDED_EXTENSION,
            RENEWALS_SUCCEED,
            STABLE_LEADER,
            RECOVERY,
            NO_HANGS,
            AVAILABILITY)
        .contains(this);
  }

  @Override
  public String toString() {
    return title;
  }
}
