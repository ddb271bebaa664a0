package io.leasehold.server.insight.holders;

import io.leasehold.api.v1.Hold;
import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.event.EndCause;
import io.leasehold.core.key.Attachment;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.lease.Holder;
import io.leasehold.core.text.Words;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Describes the unit of lock diagnostics: a key that is or was attached to a lease, or a lease
 * without keys. It may belong to a holder or a waiter; on the wire it is a {@code Hold}.
 *
 * @param key empty for a lease without keys
 * @param isValueCut whether the key's value may be longer than the part in {@code key}
 * @param state unspecified unless its queue was read
 * @param acquiredMillis when it began to hold its lock; 0 if unknown
 */
public record LeasedKey(
    long leaseId,
    Holder holder,
    Attachment key,
    boolean isValueCut,
    KeyRole role,
    Hold.State state,
    long acquiredMillis) {
  public static final Attachment NO_KEY = Attachment.of(ByteArray.EMPTY);

  /** Placeholder for a leased key that was not recorded. */
  static final LeasedKey UNKNOWN = new LeasedKey(0, Holder.UNKNOWN, NO_KEY);

  private static final Pattern NAMED = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT[0-9:.]+Z (.+)");
  private static final Pattern CONTROL = Pattern.compile("\\p{Cntrl}|\uFFFD");

  /** Maximum length of a name that is taken from a value. */
  private static final int NAME_LENGTH_MAX = 64;

  /** Describes a leased key by its record, which keeps only the beginning of a value. */
  public LeasedKey(long leaseId, Holder holder, Attachment key) {
    this(leaseId, holder, key, KeyRole.ofRecord(leaseId, key));
  }

  LeasedKey(long leaseId, Holder holder, Attachment key, KeyRole role) {
    this(
        leaseId,
        holder,
        key,
        key.value().length() >= Attachment.VALUE_BYTES_MAX,
        role,
        Hold.State.STATE_UNSPECIFIED,
        0);
  }

  LeasedKey in(Hold.State newState, long newAcquiredMillis) {
    return new LeasedKey(leaseId, holder, key, isValueCut, role, newState, newAcquiredMillis);
  }

  public boolean isWaiting() {
    return state == Hold.State.WAITING;
  }

  /**
   * The end of a leased key.
   *
   * @param leased {@link #UNKNOWN} where a restore may have ended anything
   * @param by who revoked the lease, or took the key
   * @param entry the index of its record in the event log
   * @param wasOverdue whether its renewals had been stopped at the deadline of a hand-over
   * @param wasReleased whether a release, which names the token, has deleted the key
   */
  record End(
      LeasedKey leased,
      EndCause cause,
      ClientIdentity by,
      long millis,
      long entry,
      boolean wasOverdue,
      boolean wasReleased) {
    End(LeasedKey leased, EndCause cause, ClientIdentity by, long millis, long entry) {
      this(leased, cause, by, millis, entry, false, false);
    }

    End of(LeasedKey described) {
      return new End(described, cause, by, millis, entry, wasOverdue, wasReleased);
    }

    /**
     * Returns whether the holder itself ended it: over the connection that renewed, or from its
     * host.
     *
     * @param contact the last renewal; null when no member remembers one
     */
    boolean isByHolder(ClusterLastRenewals.@Nullable Contact contact) {
      if (cause == EndCause.EXPIRED || isRestore() || !by.user().equals(leased.holder().user())) {
        return false;
      }
      String renewer = contact == null ? "" : contact.record().getAddress();
      boolean isSameHost = by.host().equals(leased.holder().host());
      return renewer.isEmpty()
          ? isSameHost
          : renewer.equals(by.address()) || (wasReleased && isSameHost);
    }

    boolean isRestore() {
      return cause == EndCause.RESTORED;
    }
  }

  /** Returns the fencing token; 0 when it is not on record. */
  public long token() {
    return key.createRevision();
  }

  /** Returns the holder's display name. */
  String name() {
    String name = holder.description().name();
    if (name.isEmpty()) {
      name = nameInValue();
    }
    if (name.isEmpty()) {
      name = hostAndProcess();
    }
    if (name.isEmpty()) {
      name = holder.user().isEmpty() ? holder.host() : holder.user();
    }
    return name.isEmpty() ? "lease " + idOf(leaseId) : name;
  }

  /** The name that lock holders without a description write into their key's value. */
  private String nameInValue() {
    String text = new String(key.value().array(), StandardCharsets.UTF_8);
    Matcher named = NAMED.matcher(text);
    String name = named.matches() ? named.group(1) : text;
    if (isValueCut) {
      // The cut may have split a character.
      name = name.replaceFirst("\uFFFD$", "") + Words.ELLIPSIS;
    }
    return CONTROL.matcher(name).find() ? "" : Words.shortened(name, NAME_LENGTH_MAX);
  }

  /** Uses the words with which the client libraries name a process in elections and runs. */
  private String hostAndProcess() {
    String host = holder.description().labels().getOrDefault("host", "");
    String process = holder.description().labels().get("process");
    return host.isEmpty() || process == null ? host : "process " + process + " on " + host;
  }

  /** Parses a lease ID; null if the text is not one. */
  static @Nullable Long parseId(String text, int radix) {
    try {
      long leaseId = Long.parseUnsignedLong(text, radix);
      return leaseId == 0 ? null : leaseId;
    } catch (NumberFormatException e) {
      return null;
    }
  }

  /** Returns the ID of a lease as etcdctl prints it. */
  static String idOf(long leaseId) {
    return String.format(Locale.ROOT, "%016x", leaseId);
  }
}
