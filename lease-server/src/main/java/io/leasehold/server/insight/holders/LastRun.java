package io.leasehold.server.insight.holders;

import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.key.VersionedKeyValue;
import java.nio.charset.StandardCharsets;

/**
 * Describes the latest run that clients have recorded under a lock; docs/reference/lock-protocol.md
 * has the format.
 */
final class LastRun {
  /** Any client with the permission can write any value. */
  private static final int LINE_BYTES_MAX = 1024;

  private LastRun() {}

  /**
   * Returns a sentence with a space before it; empty if there is no record that the user may read.
   */
  static String describe(KeyReadTransaction view, Visibility visibility, String lock) {
    ByteArray key = ByteArray.utf8(lock + ".once/runs");
    VersionedKeyValue record =
        visibility.mayRead(KeyBounds.single(key)) ? view.get(key, view.revision()) : null;
    if (record == null) {
      return "";
    }
    byte[] value = record.value().array();
    String start =
        new String(value, 0, Math.min(value.length, LINE_BYTES_MAX), StandardCharsets.UTF_8);
    String[] fields = start.split("\n", 2)[0].split("\t", -1);
    return fields.length < 3
        ? ""
        : " The last run, " + fields[0] + ", was done by " + fields[2] + " at " + fields[1] + ".";
  }
}
