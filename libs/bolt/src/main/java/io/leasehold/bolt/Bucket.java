package io.leasehold.bolt;

import java.io.IOException;

/**
 * Describes one bucket to write to a bbolt file: its name and a source of its sorted key-value
 * entries.
 *
 * @param name not empty
 */
public record Bucket(String name, Entries entries) {

  /** Gives entries in ascending order of keys, each key once, and the same ones at each call. */
  @FunctionalInterface
  public interface Entries {
    void forEach(EntryVisitor visitor) throws IOException;
  }

  /** Takes an entry, and may keep the arrays. */
  @FunctionalInterface
  public interface EntryVisitor {
    void entry(byte[] key, byte[] value) throws IOException;
  }
}
