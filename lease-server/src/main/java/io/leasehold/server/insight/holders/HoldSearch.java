package io.leasehold.server.insight.holders;

import io.leasehold.core.key.Attachment;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.lease.Holder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** Matches names and leased keys against the text that an operator searches for. Immutable. */
final class HoldSearch {
  private final String text;
  private final Set<Long> leaseIds = new LinkedHashSet<>();

  HoldSearch(String text) {
    this.text = text.toLowerCase(Locale.ROOT);
    // leasectl prints an ID in hexadecimal, and JSON has it in decimal.
    Stream.of(LeasedKey.parseId(text, 16), LeasedKey.parseId(text, 10))
        .filter(Objects::nonNull)
        .forEach(leaseIds::add);
  }

  boolean isEmpty() {
    return text.isEmpty();
  }

  /** Returns the lease IDs that the text may stand for. */
  Set<Long> leaseIds() {
    return leaseIds;
  }

  boolean matches(ByteArray name) {
    return isEmpty() || lowerCase(name).contains(text);
  }

  /** A part of a lease ID does not match, since any short text is part of many. */
  boolean matches(LeasedKey leased) {
    if (isEmpty() || leaseIds.contains(leased.leaseId())) {
      return true;
    }
    Attachment key = leased.key();
    if (leased.role().isRival()
        ? lowerCase(key.key()).equals(text)
        : matches(key.key()) || matches(key.value())) {
      return true;
    }
    Holder holder = leased.holder();
    return Stream.concat(
            Stream.of(leased.name(), holder.user(), holder.host()),
            holder.description().labels().values().stream())
        .anyMatch(one -> one.toLowerCase(Locale.ROOT).contains(text));
  }

  private static String lowerCase(ByteArray bytes) {
    return new String(bytes.array(), StandardCharsets.UTF_8).toLowerCase(Locale.ROOT);
  }
}
