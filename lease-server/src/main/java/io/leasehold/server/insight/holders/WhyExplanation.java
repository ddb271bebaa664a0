package io.leasehold.server.insight.holders;

import io.leasehold.api.v1.Hold;
import io.leasehold.api.v1.HoldKind;
import io.leasehold.api.v1.HolderStatus;
import io.leasehold.api.v1.PendingHandOver;
import io.leasehold.core.key.LockKey;
import io.leasehold.core.text.Words;
import io.leasehold.raft.proto.v1.ConnectionRecord;
import io.leasehold.raft.proto.v1.ContactRecord;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Explains in prose who holds a lock, key or lease, and what most likely ended the previous
 * holder's turn. Immutable.
 *
 * @param ttlMillis TTL of the first key's lease
 * @param remainingMillis remaining time of that lease; -1 if unknown
 */
record WhyExplanation(
    WhySubject found,
    ClusterLastRenewals seen,
    long ttlMillis,
    long remainingMillis,
    long nowMillis,
    ZoneId zone) {
  private static final DateTimeFormatter TODAY =
      DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT);
  private static final DateTimeFormatter EARLIER =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT);

  private static final long SECOND = 1000;

  String text() {
    List<String> sentences = new ArrayList<>();
    if (!found.name().equals(found.subject())) {
      sentences.add("Key " + found.subject() + " belongs to " + found.name() + ".");
    }
    if (found.coverage() != WhySubject.Coverage.COMPLETE && !found.isLease()) {
      // The first key that was found may be a waiter's.
      sentences.add(
          found.coverage() == WhySubject.Coverage.RESTRICTED
              ? "You can read only some of the keys under "
                  + found.name()
                  + ", so its holder cannot be determined."
              : "There are too many keys under "
                  + found.name()
                  + " to read them all, so its holder cannot be determined.");
      return String.join(" ", sentences);
    }
    if (!found.ends().isEmpty()) {
      sentences.add(end(found.ends().get(0)));
    }
    if (found.queue().isEmpty()) {
      sentences.add(absence());
    } else if (found.kind() == HoldKind.SERVICE && found.queue().size() > 1) {
      sentences.add(Words.number(found.queue().size()) + " instances are registered.");
    } else {
      sentences.addAll(
          first().isWaiting()
              ? List.of(absence(), others())
              : List.of(holder(), warning(), others()));
    }
    sentences.addAll(surroundings());
    sentences.removeIf(String::isEmpty);
    return String.join(" ", sentences);
  }

  /** Names the keys that affect a lock unexpectedly, and those that only seem to. */
  private List<String> surroundings() {
    List<String> sentences = new ArrayList<>();
    WhySubject.Surroundings around = found.surroundings();
    LockQueue.Blocked blocked = around.blocked();
    if (blocked != null) {
      sentences.add(
          QueueAdvice.problem(blocked) + ". To fix this, " + QueueAdvice.remedy(blocked) + ".");
    }
    List<KeyRole> rivals =
        found.isLease()
            ? List.of()
            : found.queue().stream().map(LeasedKey::role).filter(KeyRole::isRival).toList();
    if (!rivals.isEmpty()) {
      found.queue().stream()
          .filter(key -> key.role().isInDoubt())
          .findFirst()
          .ifPresent(key -> sentences.add(QueueAdvice.doubt(key)));
    }
    if (around.rule() == WaitRule.BY_PREFIX
        && rivals.stream().map(role -> WaitRule.isReadOrWrite(role.rivalKind())).distinct().count()
            > 1) {
      sentences.add(
          "Until all members run 0.7, a read-write lock and another lock of the same name do not exclude each other.");
    }
    if (around.instances() > 0) {
      sentences.add(
          "%s under %s/ %s not part of it."
              .formatted(
                  Words.count(around.instances(), "other leased key"),
                  found.name(),
                  around.instances() == 1 ? "is" : "are"));
    }
    return sentences;
  }

  /**
   * Describes a request that the holder hand over.
   *
   * @param isOverdue whether the renewals of its lease have stopped
   */
  String handOver(PendingHandOver request, boolean isOverdue) {
    long deadline = request.getMillis() + request.getWithinMillis();
    return "%s asked %s at %s to hand over%s.%s"
        .formatted(
            request.getBy(),
            first().name(),
            time(request.getMillis()),
            request.getReason().isEmpty() ? "" : " (" + request.getReason() + ")",
            request.getWithinMillis() == 0
                ? ""
                : isOverdue
                    ? " The deadline has passed, so its lease is no longer renewed."
                    : " The deadline is " + time(deadline) + ".");
  }

  private String absence() {
    if (found.isLease()) {
      return found.isUnknown()
          ? "Lease "
              + found.name()
              + " does not exist, and there is no record of it expiring or being revoked."
          : "";
    }
    if (found.ends().isEmpty() && found.queue().isEmpty()) {
      return "Nobody holds " + found.name() + ", and no previous holder is on record.";
    }
    return switch (found.kind()) {
      case ELECTION -> "There is no leader now.";
      case SERVICE -> "Nothing is registered now.";
      default -> "Nobody holds it now.";
    };
  }

  private String holder() {
    long since =
        found.isLease()
            ? 0
            : found.kind() == HoldKind.SERVICE
                ? first().key().sinceMillis()
                : first().acquiredMillis();
    String state =
        first().state() == Hold.State.HOLDING_OR_WAITING
            ? " holds or is waiting for a permit"
            : switch (found.kind()) {
              case ELECTION -> since > 0 ? " has been the leader" : " is the leader";
              case SERVICE -> since > 0 ? " has been registered" : " is registered";
              default ->
                  found.isLease()
                      ? " holds this lease"
                      : since > 0 ? " has held " + object() : " holds " + object();
            };
    ClusterLastRenewals.Contact contact = contact(first());
    return first().name()
        + state
        + (since > 0 ? " since " + time(since) : "")
        + (contact == null
            ? ""
            : ", and last renewed %s at %s via %s"
                .formatted(
                    found.isLease() ? "it" : "its lease",
                    time(contact.record().getRenewedMillis()),
                    contact.member()))
        + ".";
  }

  private String object() {
    return found.name().equals(found.subject()) ? "it" : found.name();
  }

  private HolderStatus status() {
    return remainingMillis < 0
        ? HolderStatus.HOLDER_STATUS_UNSPECIFIED
        : seen.status(first().leaseId(), ttlMillis, remainingMillis, nowMillis);
  }

  /** Returns whether the holder is overdue, and the query has only just sent it a ping. */
  boolean awaitsPing() {
    ClusterLastRenewals.Contact contact = found.queue().isEmpty() ? null : contact(first());
    return contact != null
        && status() == HolderStatus.OVERDUE
        && contact.record().getConnection() == ConnectionRecord.CONNECTION_UNKNOWN;
  }

  private String warning() {
    ClusterLastRenewals.Contact contact = contact(first());
    ContactRecord last = contact == null ? ContactRecord.getDefaultInstance() : contact.record();
    String problem =
        switch (status()) {
          case DISCONNECTED ->
              "Its connection closed at "
                  + time(last.getConnectionMillis())
                  + ", so its process may have exited.";
          case UNRESPONSIVE ->
              last.getConnection() == ConnectionRecord.CONNECTION_SILENT
                  ? "Its host responds but its process does not, so the process may be frozen."
                  : "Nothing responds at its address, so its host may be down or unreachable.";
          case OVERDUE ->
              contact == null
                  ? "No renewal is on record."
                  : last.getConnection() == ConnectionRecord.CONNECTION_ANSWERS
                      ? "Its next renewal is overdue, although its process responds."
                      : "Its next renewal is overdue.";
          case RENEWED, HOLDER_STATUS_UNSPECIFIED, UNRECOGNIZED -> "";
        };
    return problem.isEmpty()
        ? blindSpot(contact)
        : problem
            + " The lease expires in "
            + Words.duration(remainingMillis)
            + " unless it is renewed.";
  }

  /** Says so if the cluster would not have noticed that the holder's process has exited. */
  private String blindSpot(ClusterLastRenewals.@Nullable Contact contact) {
    if (contact == null) {
      return found.isLease() || !first().role().isRival()
          ? ""
          : "No renewal is on record, so the cluster cannot tell whether its process still runs.";
    }
    return contact.record().getConnection() == ConnectionRecord.CONNECTION_UNOBSERVED
        ? "The cluster cannot observe its connection, so its process may have exited since."
        : "";
  }

  private String others() {
    int size = found.queue().size();
    if (found.isLease()) {
      long keys = first().key().key().isEmpty() ? 0 : size;
      String count = keys == 0 ? "no attached keys" : Words.count(keys, "attached key");
      return switch (found.coverage()) {
        case COMPLETE -> "The lease has " + count + ".";
        case RESTRICTED -> "The lease has " + count + " that you can read.";
        case TOO_MANY_KEYS -> "The lease has at least " + count + ".";
      };
    }
    int waiting = found.waiting();
    List<LeasedKey> rest = found.queue().subList(1, size);
    long sharing = rest.stream().filter(key -> key.state() == Hold.State.HOLDING).count();
    long unknown =
        rest.stream().filter(key -> key.state() == Hold.State.HOLDING_OR_WAITING).count();
    String shared =
        (sharing == 0
                ? ""
                : Words.count(sharing, "other client shares", "other clients share") + " it. ")
            + (unknown == 0
                ? ""
                : Words.count(
                        unknown,
                        "other client holds or is waiting for",
                        "other clients hold or are waiting for")
                    + " a permit. ");
    String queued =
        waiting == 0
            ? ""
            : !first().isWaiting()
                    && found.queue().stream()
                        .allMatch(key -> key.role().kind() == HoldKind.ELECTION)
                ? Words.count(waiting, "candidate is", "candidates are") + " on standby."
                : Words.count(waiting, "client is", "clients are") + " waiting.";
    return (shared + queued).strip();
  }

  private LeasedKey first() {
    return found.queue().get(0);
  }

  private ClusterLastRenewals.@Nullable Contact contact(LeasedKey leased) {
    return seen.latest().get(leased.leaseId());
  }

  private String end(LeasedKey.End end) {
    if (end.leased().state() != Hold.State.HOLDING_OR_WAITING) {
      return cause(end) + "." + successor(end);
    }
    boolean isPermit = end.leased().role().mode() == LockKey.Kind.PERMIT;
    return cause(end)
        + ". The cluster cannot tell whether it held "
        + (isPermit ? "a permit" : "the lock")
        + " or only waited.";
  }

  private String cause(LeasedKey.End end) {
    String name = end.leased().name();
    ClusterLastRenewals.Contact contact = contact(end.leased());
    String at = time(end.millis());
    boolean isOwn = end.isByHolder(contact);
    // Without a renewal to compare with, only the host and the user are known to be the holder's.
    String by =
        isOwn
            ? " from its own host (" + end.by().address() + "), by " + name + " or another process"
            : by(end);
    String released =
        found.isLease() || found.kind() == HoldKind.SERVICE
            ? " deleted its key at "
            : end.leased().state() == Hold.State.HOLDING_OR_WAITING
                ? " left the queue at "
                : end.leased().role().kind() == HoldKind.ELECTION
                    ? " resigned at "
                    : " released it at ";
    if (end.wasReleased() && !found.isLease()) {
      return isOwn ? name + released + at : name + "'s key was released at " + at + by;
    }
    return switch (end.cause()) {
      case EXPIRED ->
          end.wasOverdue()
              ? name
                  + " missed the deadline of a hand-over, so the cluster withheld its renewals, and its lease expired at "
                  + at
              : expiry(name, contact, at);
      case REVOKED ->
          isOwn && contact != null
              ? name + " revoked its lease at " + at
              : name + "'s lease was revoked at " + at + by;
      case DELETED ->
          isOwn && contact != null
              ? name + released + at
              : name + "'s key was deleted at " + at + by;
      case OVERWRITTEN -> name + "'s key was overwritten at " + at + by(end);
      case RESTORED ->
          "The cluster was restored from a backup at "
              + at
              + "; leases granted after the backup was taken no longer exist";
    };
  }

  private String expiry(
      String name, ClusterLastRenewals.@Nullable Contact contact, String endedAt) {
    if (contact == null) {
      return name + "'s lease expired at " + endedAt + "; no renewal is on record";
    }
    return "%s's last recorded renewal was at %s (via %s).%s The lease expired at %s"
        .formatted(
            name,
            time(contact.record().getRenewedMillis()),
            contact.member(),
            because(contact),
            endedAt);
  }

  /** Explains a client's silence from its connection state. */
  private static String because(ClusterLastRenewals.Contact contact) {
    return switch (contact.record().getConnection()) {
      case CONNECTION_CLOSED -> " Its connection closed, so its process probably exited.";
      case CONNECTION_SILENT ->
          " Its host responded but its process did not, so the process was probably frozen.";
      case CONNECTION_UNREACHABLE ->
          " Nothing responded at its address, so its host was probably down or unreachable.";
      case CONNECTION_ANSWERS -> " Its process was still responding.";
      case CONNECTION_UNOBSERVED -> " The cluster could not observe its connection.";
      case CONNECTION_UNKNOWN, UNRECOGNIZED -> "";
    };
  }

  private static String by(LeasedKey.End end) {
    String user = end.by().user();
    String address = end.by().address();
    return (user.isEmpty() ? "" : " by " + user)
        + (address.isEmpty() ? "" : (user.isEmpty() ? " by a client at " : " from ") + address);
  }

  /** Says how soon the next holder took over. */
  private String successor(LeasedKey.End end) {
    if (found.queue().isEmpty() || first().acquiredMillis() == 0) {
      return "";
    }
    KeyRole former = end.leased().role();
    boolean waitedFor =
        former.isRival()
            && end.leased().token() < first().token()
            && found.surroundings().rule().excludes(former.rivalKind(), first().role().rivalKind());
    if (!waitedFor && !end.isRestore()) {
      return "";
    }
    long gap = first().acquiredMillis() - end.millis();
    return " "
        + first().name()
        + (gap <= 0
            ? " was next in the queue and took over immediately."
            : " took over " + Words.duration(gap) + " later.");
  }

  private String time(long millis) {
    boolean isRecent = Math.abs(nowMillis - millis) < 12 * 60 * 60 * SECOND;
    return (isRecent ? TODAY : EARLIER).format(Instant.ofEpochMilli(millis).atZone(zone));
  }
}
