package io.leasehold.client.internal;

import io.leasehold.client.Bytes;
import io.leasehold.client.KeyChange;
import io.leasehold.client.KeyEntry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Holds the keys of a prefix in order, each with its converted form. Immutable: a change copies the
 * references, and converts only the keys that it has written.
 */
public final class PrefixSnapshot<T> {
  private static final Comparator<KeyEntry> BY_KEY = Comparator.comparing(KeyEntry::key);

  private final Function<KeyEntry, T> convert;
  private final List<KeyEntry> entries;

  /** The converted form of the entry with the same index. */
  private final List<T> values;

  private PrefixSnapshot(Function<KeyEntry, T> convert, List<KeyEntry> entries, List<T> values) {
    this.convert = convert;
    this.entries = entries;
    this.values = Collections.unmodifiableList(values);
  }

  public static <T> PrefixSnapshot<T> empty(Function<KeyEntry, T> convert) {
    return new PrefixSnapshot<>(convert, List.of(), List.of());
  }

  public List<T> values() {
    return values;
  }

  public Optional<T> get(Bytes key) {
    int index = indexOf(key);
    return index < 0 ? Optional.empty() : Optional.of(values.get(index));
  }

  private int indexOf(Bytes key) {
    return Collections.binarySearch(entries, new KeyEntry(key, Bytes.empty(), 0, 0, 0, 0), BY_KEY);
  }

  /** Returns the snapshot of a new read, whose entries are in key order. */
  public PrefixSnapshot<T> replacedBy(List<KeyEntry> all) {
    List<T> converted = new ArrayList<>(all.size());
    for (KeyEntry entry : all) {
      int index = indexOf(entry.key());
      boolean isUnchanged = index >= 0 && entries.get(index).equals(entry);
      converted.add(isUnchanged ? values.get(index) : convert.apply(entry));
    }
    return new PrefixSnapshot<>(convert, all, converted);
  }

  /** Returns the snapshot after some changes, which are in the order of their revisions. */
  public PrefixSnapshot<T> with(List<KeyChange> changes) {
    Map<Bytes, KeyChange> latest = new TreeMap<>();
    changes.forEach(change -> latest.put(change.entry().key(), change));
    List<KeyEntry> newEntries = new ArrayList<>(entries.size() + latest.size());
    List<T> newValues = new ArrayList<>(entries.size() + latest.size());
    int copied = 0;
    for (KeyChange change : latest.values()) {
      int index = indexOf(change.entry().key());
      int position = index < 0 ? -index - 1 : index;
      newEntries.addAll(entries.subList(copied, position));
      newValues.addAll(values.subList(copied, position));
      copied = index < 0 ? position : position + 1;
      if (!change.isDeletion()) {
        newEntries.add(change.entry());
        newValues.add(convert.apply(change.entry()));
      }
    }
    newEntries.addAll(entries.subList(copied, entries.size()));
    newValues.addAll(values.subList(copied, values.size()));
    return new PrefixSnapshot<>(convert, newEntries, newValues);
  }
}
