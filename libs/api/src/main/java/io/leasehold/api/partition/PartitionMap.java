package io.leasehold.api.partition;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Computes who owns and who should own each partition of a name, from the keys under {@code NAME/}.
 * Immutable.
 *
 * <p>Each instance computes this for itself, so two may disagree for a moment. Only the locks
 * exclude. The targets are even by count, move as few partitions as that allows, and stay the same
 * while the instances carry them out.
 */
public final class PartitionMap {
  public static final int COUNT_MAX = 16_384;

  /** Follows {@code NAME/} in the key of an instance, and precedes its name. */
  public static final String INSTANCES = "instances/";

  /** Follows {@code NAME/} in the name of a partition's lock, and precedes its number. */
  public static final String LOCKS = "partitions/";

  /** Follows {@code NAME/} in the key of an instance that has left, and still holds locks. */
  public static final String LEAVING = "leaving/";

  private static final Pattern NUMBER = Pattern.compile("0|[1-9][0-9]{0,4}");

  /**
   * Describes a key.
   *
   * @param suffix the key without {@code NAME/}
   */
  public record Entry(String suffix, String value, long leaseId, long createRevision) {}

  /** Describes an instance. Its key and its locks have one lease. */
  public record Instance(String name, long leaseId, InstanceValue value) {}

  /**
   * Describes a partition.
   *
   * @param holder the key that holds its lock, possibly under a lease of no instance
   * @param owner the instance that holds the lock, or else has reserved it
   * @param target the instance that should own it; null if all are away
   */
  public record Partition(
      int number, @Nullable Entry holder, @Nullable Instance owner, @Nullable Instance target) {}

  private final List<Instance> instances = new ArrayList<>();
  private final List<Instance> leaving = new ArrayList<>();
  private final List<Instance> refused = new ArrayList<>();
  private final List<Partition> partitions = new ArrayList<>();

  /** Reads the keys of one revision, and ignores keys of other layouts. */
  public PartitionMap(Collection<Entry> entries) {
    Map<Integer, Entry> holders = new HashMap<>();
    // Keys that are no UTF-8 may have the same text.
    Set<String> seen = new HashSet<>();
    for (Entry entry :
        entries.stream().sorted(Comparator.comparingLong(Entry::createRevision)).toList()) {
      String suffix = entry.suffix();
      int slash = suffix.lastIndexOf('/');
      if (suffix.startsWith(LOCKS) && slash > LOCKS.length()) {
        holders.putIfAbsent(number(suffix.substring(LOCKS.length(), slash)), entry);
      } else if (suffix.startsWith(LEAVING)) {
        String name = suffix.substring(LEAVING.length()).replaceFirst("@[0-9a-f]+$", "");
        InstanceValue.parse(entry.value())
            .ifPresent(value -> leaving.add(new Instance(name, entry.leaseId(), value)));
      } else if (suffix.startsWith(INSTANCES) && slash < INSTANCES.length() && seen.add(suffix)) {
        InstanceValue.parse(entry.value())
            .ifPresent(
                value -> add(new Instance(suffix.substring(slash + 1), entry.leaseId(), value)));
      }
    }
    @Nullable Instance[] owners = owners(holders);
    @Nullable Instance[] targets = targets(owners);
    for (int number = 0; number < owners.length; number++) {
      partitions.add(new Partition(number, holders.get(number), owners[number], targets[number]));
    }
  }

  /** Returns -1 for a text that is no number of a partition. */
  static int number(String text) {
    return NUMBER.matcher(text).matches() ? Integer.parseInt(text) : -1;
  }

  private void add(Instance instance) {
    (instances.isEmpty() || instance.value().count() == count() ? instances : refused)
        .add(instance);
  }

  private @Nullable Instance[] owners(Map<Integer, Entry> holders) {
    @Nullable Instance[] owners = new Instance[count()];
    Map<Long, Instance> byLease = new HashMap<>();
    for (Instance instance : instances) {
      byLease.put(instance.leaseId(), instance);
      instance.value().reserved().forEach(number -> owners[number] = instance);
    }
    for (int number = 0; number < owners.length; number++) {
      Entry holder = holders.get(number);
      if (holder != null && byLease.containsKey(holder.leaseId())) {
        owners[number] = byLease.get(holder.leaseId());
      }
    }
    return owners;
  }

  private @Nullable Instance[] targets(@Nullable Instance[] owners) {
    Map<String, Integer> room = shares(owners);
    @Nullable Instance[] targets = new Instance[owners.length];
    Deque<Integer> moving = new ArrayDeque<>();
    for (int number = 0; number < owners.length; number++) {
      Instance owner = owners[number];
      if (owner != null
          && (owner.value().isAway() || room.merge(owner.name(), -1, Integer::sum) >= 0)) {
        targets[number] = owner;
      } else {
        moving.add(number);
      }
    }
    for (Instance instance : instances) {
      for (int left = room.getOrDefault(instance.name(), 0); left > 0; left--) {
        targets[moving.remove()] = instance;
      }
    }
    return targets;
  }

  /** Divides the partitions that no absent instance has reserved among the present ones. */
  private Map<String, Integer> shares(@Nullable Instance[] owners) {
    Map<String, Integer> owned = new HashMap<>();
    int shared = owners.length;
    for (Instance owner : owners) {
      if (owner != null) {
        owned.merge(owner.name(), 1, Integer::sum);
        shared -= owner.value().isAway() ? 1 : 0;
      }
    }
    List<Instance> present = new ArrayList<>(instances);
    present.removeIf(instance -> instance.value().isAway());
    int least = shared / Math.max(1, present.size());
    // Not by the number owned: that order would change while partitions move, and move more of
    // them.
    present.sort(Comparator.comparing(instance -> owned.getOrDefault(instance.name(), 0) <= least));
    Map<String, Integer> shares = new HashMap<>();
    for (int rank = 0; rank < present.size(); rank++) {
      shares.put(present.get(rank).name(), least + (rank < shared % present.size() ? 1 : 0));
    }
    return shares;
  }

  /** Returns the number of partitions, which the oldest instance decides; 0 without an instance. */
  public int count() {
    return instances.isEmpty() ? 0 : instances.get(0).value().count();
  }

  /** Returns the instances that agree on the number, the oldest first. */
  public List<Instance> instances() {
    return List.copyOf(instances);
  }

  /** Returns the instances that expect another number. They get no partitions. */
  public List<Instance> refused() {
    return List.copyOf(refused);
  }

  /** Returns the instances that have left, and whose consumers have not all returned. */
  public List<Instance> leaving() {
    return List.copyOf(leaving);
  }

  /** Returns all partitions, in the order of their numbers. */
  public List<Partition> partitions() {
    return List.copyOf(partitions);
  }
}
