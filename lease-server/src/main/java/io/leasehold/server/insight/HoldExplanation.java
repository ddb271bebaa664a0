package io.leasehold.server.insight;

import io.leasehold.api.v1.HoldKind;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Explains in prose who holds a lock, key or lease, and what most likely ended the previous hold.
 * Immutable.
 *
 * @param subject as requested
 * @param holds current holds, in queue order
 * @param ends previous holders, newest first
 * @param remainingMillis remaining time of the first hold's lease; -1 if unknown
 */
record HoldExplanation(
    String subject,
    HoldKind kind,
    List<LeaseHold> holds,
    List<LeaseHold.End> ends,
    ClusterLastRenewals seen,
    long remainingMillis,
    long nowMillis,
    ZoneId zone) {
  private static final DateTimeFormatter TODAY =
      DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT);
  private static final DateTimeFormatter EARLIER =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT);

  private static final long SECOND = 1000;

  boolean isQueue() {
    return KeyRole.isQueue(kind);
  }

  String text() {
    StringBuilder text = new StringBuilder();
    if (!ends.isEmpty()) {
      text.append(end(ends.get(0))).append(' ');
    }
    if (holds.isEmpty()) {
      text.append(
          ends.isEmpty()
              ? "Nobody holds " + subject + ", and no end of it is on record."
              : "Nobody holds it now.");
    } else {
      text.append(now());
    }
    return text.toString();
  }

  private String now() {
    LeaseHold first = holds.get(0);
    StringBuilder text = new StringBuilder();
    long since = heldSince();
    text.append(first.name()).append(" holds it");
    if (since > 0) {
      text.append(" since ").append(time(since));
    }
    ClusterLastRenewals.Contact contact = seen.latest().get(first.leaseId());
    if (contact != null) {
      text.append(", and renewed it last at ")
          .append(time(contact.record().getRenewedMillis()))
          .append(" through ")
          .append(contact.member());
    }
    text.append('.');
    if (remainingMillis >= 0 && contact != null && isOverdue(contact)) {
      text.append(" It is overdue")
          .append(because(contact))
          .append("; its lease ends in ")
          .append(duration(remainingMillis))
          .append(" unless it is renewed.");
    }
    int waiting = QueueOrder.waiting(kind, holds);
    int others = holds.size() - 1 - waiting;
    if (others > 0) {
      text.append(kind == HoldKind.SEMAPHORE ? " Others that hold or wait: " : " So do others: ")
          .append(others)
          .append('.');
    }
    if (waiting > 0) {
      text.append(" Waiting: ").append(waiting).append('.');
    }
    return text.toString();
  }

  /** Clients renew a third of the TTL after the last renewal. */
  private boolean isOverdue(ClusterLastRenewals.Contact contact) {
    return nowMillis - contact.record().getRenewedMillis() > remainingMillis;
  }

  /** Returns when the head of a queue became the holder: it may have waited first. */
  long heldSince() {
    long since = holds.get(0).key().sinceMillis();
    return isQueue() && !ends.isEmpty() && since > 0
        ? Math.max(since, ends.get(0).millis())
        : since;
  }

  private String end(LeaseHold.End end) {
    String name = end.held().name();
    ClusterLastRenewals.Contact contact = seen.latest().get(end.held().leaseId());
    String at = time(end.millis());
    String by = by(end);
    // Without a renewal to compare with, only the host and the user are known to be the holder's.
    String doubt =
        contact == null ? " (or another process on its host did: requested" + by + ")" : "";
    return switch (end.cause()) {
      case EXPIRED -> expiry(name, contact, at) + successor(end);
      case REVOKED ->
          (end.isByHolder(contact)
                  ? name + " ended its lease at " + at + doubt
                  : "The lease of " + name + " was revoked at " + at + by)
              + successor(end);
      case DELETED ->
          (end.isByHolder(contact)
                  ? name + " gave it back at " + at + doubt
                  : "It was taken from " + name + " at " + at + by)
              + successor(end);
      case OVERWRITTEN ->
          "The key of " + name + " was written by another at " + at + by + successor(end);
      case RESTORED ->
          "The cluster was restored at "
              + at
              + ", and leases granted after its backup are gone"
              + successor(end);
    };
  }

  private String expiry(
      String name, ClusterLastRenewals.@Nullable Contact contact, String endedAt) {
    if (contact == null) {
      return name
          + " did not renew its lease, which ended at "
          + endedAt
          + "; no member that answers remembers a renewal";
    }
    return name
        + " stopped renewing at "
        + time(contact.record().getRenewedMillis())
        + " (last seen through "
        + contact.member()
        + ")"
        + because(contact)
        + "; the lease ended at "
        + endedAt;
  }

  /** Explains a client's silence from its connection state. */
  private static String because(ClusterLastRenewals.Contact contact) {
    return switch (contact.record().getConnection()) {
      case CONNECTION_CLOSED ->
          ", most likely because its process ended: its connection was closed";
      case CONNECTION_SILENT ->
          ", most likely because its process stands still: its machine answers, the process does not";
      case CONNECTION_UNREACHABLE ->
          ", most likely because it is cut off: nothing answers at its address";
      case CONNECTION_ANSWERS -> ", though its process runs and can be reached";
      case CONNECTION_UNKNOWN, UNRECOGNIZED -> "";
    };
  }

  private static String by(LeaseHold.End end) {
    String user = end.by().user();
    String address = end.by().address();
    if (user.isEmpty() && address.isEmpty()) {
      return "";
    }
    return " by " + (user.isEmpty() ? "" : user + " from ") + address;
  }

  /** Describes the next holder, and how soon it took over. */
  private String successor(LeaseHold.End end) {
    if (!isQueue() || holds.isEmpty()) {
      return ".";
    }
    LeaseHold next = holds.get(0);
    long since = next.key().sinceMillis();
    if (since == 0) {
      return ", and " + next.name() + " has it now.";
    }
    return since <= end.millis()
        ? ", and " + next.name() + ", which waited, took over at once."
        : ", and " + next.name() + " took it " + duration(since - end.millis()) + " later.";
  }

  private String time(long millis) {
    boolean isRecent = Math.abs(nowMillis - millis) < 12 * 60 * 60 * SECOND;
    return (isRecent ? TODAY : EARLIER).format(Instant.ofEpochMilli(millis).atZone(zone));
  }

  static String duration(long millis) {
    if (millis < SECOND) {
      return millis + " ms";
    }
    if (millis < 120 * SECOND) {
      return String.format(Locale.ROOT, "%.1f s", millis / (double) SECOND);
    }
    return millis < 120 * 60 * SECOND
        ? millis / (60 * SECOND) + " min"
        : millis / (60 * 60 * SECOND) + " h";
  }
}
