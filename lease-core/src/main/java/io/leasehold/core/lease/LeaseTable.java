package io.leasehold.core.lease;

import io.leasehold.core.command.Description;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds the live leases in memory, in a hash table by ID whose segments grow one at a time. An
 * insertion therefore waits for only a small part of the table to be rebuilt. Collisions are
 * resolved by open addressing.
 *
 * <p>One writer, the apply thread. Readers on any thread take no lock: they see each lease from the
 * moment {@link #put} returns, and may for a moment still be handed one that was removed; such a
 * lease is marked gone.
 *
 * <p>The table also holds <i>lease time</i>: how long leaders have kept leases, according to the
 * log. Checkpointed expiries are in lease time, so advancing it ages all checkpointed leases at
 * once.
 */
public final class LeaseTable {
  private static final int SEGMENT_BITS = 8;

  /** In how many parts {@link #forEachIn} visits the table. */
  public static final int SEGMENTS = 1 << SEGMENT_BITS;

  /** The heap of a lease, with its slot and its entry in the lessor's heap. */
  private static final int LEASE_BYTES = 72;

  /** The heap of a holder, with its user, host and contacts, but without its labels. */
  private static final int HOLDER_BYTES = 540;

  /** The heap of a label, without its characters. */
  private static final int LABEL_BYTES = 128;

  private static final int SEGMENT_CAPACITY_MIN = 8;

  /** Slots in use, tombstones among them, stay below this share of the capacity. */
  private static final double LOAD_MAX = 0.7;

  /**
   * Growth factor of a segment. Empty slots cost as much as used ones: this factor gives about 7
   * bytes of slots per lease, and at most 9 in any segment.
   */
  private static final double GROWTH = 1.5;

  /** Minimum capacity of a rebuilt segment, as a multiple of its size. */
  private static final double ROOM_MIN = 1.2;

  /** A segment shrinks at this load factor. */
  private static final double LOAD_MIN = LOAD_MAX / GROWTH / 4;

  /** Marks the slot of a removed lease, so that probing continues past it. */
  private static final Lease TOMBSTONE = new Lease(0, 1, 0);

  private static final VarHandle SLOT = MethodHandles.arrayElementVarHandle(Lease[].class);

  private final Segment[] segments = new Segment[SEGMENTS];
  private volatile long size;
  private volatile long holderBytes;
  private volatile long timeMillis;
  private volatile long ageing;
  private long deadlineGeneration;

  public LeaseTable() {
    // Segments fill evenly, so with equal capacities they would all grow at once.
    for (int i = 0; i < SEGMENTS; i++) {
      segments[i] = new Segment(SEGMENT_CAPACITY_MIN * Math.pow(GROWTH, (double) i / SEGMENTS));
    }
  }

  /** Returns the live lease with this ID. Any thread. */
  public @Nullable Lease get(long leaseId) {
    long hash = mix(leaseId);
    return segments[segment(hash)].get(leaseId, hash);
  }

  /** Returns how many leases are alive. Any thread. */
  public long size() {
    return size;
  }

  /** Estimates the heap of the live leases and their holders. Any thread. */
  public long heapBytes() {
    return size * LEASE_BYTES + holderBytes;
  }

  /** Estimates the heap of one more lease, if it is the first of its holder. */
  public static long heapBytesOfFirst(Description holder) {
    return LEASE_BYTES + holderBytes(holder);
  }

  private static long holderBytes(Description holder) {
    return HOLDER_BYTES
        + (long) LABEL_BYTES * holder.labels().size()
        + (long) Character.BYTES * holder.length();
  }

  /** Counts a holder that gets its first lease. Apply thread only. */
  @SuppressWarnings("NonAtomicVolatileUpdate") // one writer
  public void holderAdded(Holder holder) {
    holderBytes = holderBytes + holderBytes(holder.description());
  }

  /** Stops counting a holder whose last lease has ended. Apply thread only. */
  @SuppressWarnings("NonAtomicVolatileUpdate") // one writer
  public void holderRemoved(Holder holder) {
    holderBytes = holderBytes - holderBytes(holder.description());
  }

  /** Returns the number of slots, which is the table's memory overhead. */
  public long capacity() {
    long capacity = 0;
    for (Segment segment : segments) {
      capacity += segment.slots.length;
    }
    return capacity;
  }

  /** Adds a lease whose ID is not in the table. Apply thread only. */
  @SuppressWarnings("NonAtomicVolatileUpdate") // one writer
  public void put(Lease lease) {
    long hash = mix(lease.id());
    segments[segment(hash)].put(lease, hash);
    size = size + 1;
    ageing = ageing + one(lease.endMillis());
  }

  /** Removes the lease with this ID, if there is one, and returns it. Apply thread only. */
  @SuppressWarnings("NonAtomicVolatileUpdate") // one writer
  public @Nullable Lease remove(long leaseId) {
    long hash = mix(leaseId);
    Lease removed = segments[segment(hash)].remove(leaseId, hash);
    if (removed != null) {
      size = size - 1;
      ageing = ageing - one(removed.endMillis());
    }
    return removed;
  }

  /** Removes every lease, and resets lease time. Apply thread only. */
  public void clear() {
    for (Segment segment : segments) {
      segment.clear();
    }
    size = 0;
    holderBytes = 0;
    ageing = 0;
    timeMillis = 0;
  }

  /** Returns the current lease time, in milliseconds. Any thread. */
  public long timeMillis() {
    return timeMillis;
  }

  /** Advances lease time to the given value; it never decreases. Apply thread only. */
  public void timeReaches(long millis) {
    timeMillis = Math.max(timeMillis, millis);
  }

  /** Returns the number of checkpointed leases, whose expiry depends on lease time. Any thread. */
  public long ageing() {
    return ageing;
  }

  /**
   * Records the checkpointed expiry of a lease in this table, in lease time; 0 for no checkpoint.
   * Apply thread only.
   */
  @SuppressWarnings("NonAtomicVolatileUpdate") // one writer
  public void recordEnd(Lease lease, long endMillis) {
    ageing = ageing - one(lease.endMillis()) + one(endMillis);
    lease.recordEnd(endMillis);
  }

  private static int one(long endMillis) {
    return endMillis == 0 ? 0 : 1;
  }

  /**
   * Calls the visitor for each live lease, in no particular order. On the apply thread it sees
   * exactly the leases alive; on another thread it may miss or repeat what changes meanwhile.
   */
  public void forEach(Consumer<Lease> visitor) {
    for (Segment segment : segments) {
      segment.forEach(visitor);
    }
  }

  /** As {@link #forEach}, for one of the {@link #SEGMENTS}. A lease never changes its segment. */
  public void forEachIn(int segment, Consumer<Lease> visitor) {
    segments[segment].forEach(visitor);
  }

  /** Removes the deadlines and marks of a lessor that was demoted. Apply thread only. */
  public void forgetDeadlines() {
    long generation = ++deadlineGeneration;
    forEach(lease -> lease.forgetDeadline(generation));
  }

  private static int segment(long hash) {
    return (int) (hash >>> (Long.SIZE - SEGMENT_BITS));
  }

  /** The finalizer of SplitMix64: client-chosen IDs may be consecutive. */
  private static long mix(long z) {
    z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
    z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
    return z ^ (z >>> 31);
  }

  @SuppressWarnings("ReferenceEquality") // there is one tombstone
  private static final class Segment {
    private final double capacityMin;
    private volatile Lease[] slots;
    private int live;
    private int used;

    /**
     * @param capacityMin the base capacity; every capacity is this times a power of {@link #GROWTH}
     */
    Segment(double capacityMin) {
      this.capacityMin = capacityMin;
      this.slots = new Lease[(int) capacityMin];
    }

    @Nullable Lease get(long leaseId, long hash) {
      Lease[] current = slots;
      for (int i = first(current, hash); ; i = next(current, i)) {
        Lease lease = (Lease) SLOT.getAcquire(current, i);
        if (lease == null) {
          return null;
        }
        if (lease.id() == leaseId && lease != TOMBSTONE) {
          return lease;
        }
      }
    }

    void put(Lease lease, long hash) {
      if (used + 1 > slots.length * LOAD_MAX) {
        rebuild();
      }
      insert(slots, lease, hash);
      used++;
      live++;
    }

    @Nullable Lease remove(long leaseId, long hash) {
      Lease[] current = slots;
      for (int i = first(current, hash); ; i = next(current, i)) {
        Lease lease = current[i];
        if (lease == null) {
          return null;
        }
        if (lease.id() == leaseId && lease != TOMBSTONE) {
          SLOT.setRelease(current, i, TOMBSTONE);
          live--;
          if (live < current.length * LOAD_MIN && current.length > (int) capacityMin) {
            rebuild();
          }
          return lease;
        }
      }
    }

    void clear() {
      slots = new Lease[(int) capacityMin];
      live = 0;
      used = 0;
    }

    void forEach(Consumer<Lease> visitor) {
      Lease[] current = slots;
      for (int i = 0; i < current.length; i++) {
        Lease lease = (Lease) SLOT.getAcquire(current, i);
        if (lease != null && lease != TOMBSTONE) {
          visitor.accept(lease);
        }
      }
    }

    /**
     * Moves the live leases into a table of fitting size; readers keep using the old one until it
     * is published.
     */
    private void rebuild() {
      double capacity = capacityMin;
      while (capacity * LOAD_MAX < (live + 1) * ROOM_MIN) {
        capacity *= GROWTH;
      }
      Lease[] old = slots;
      Lease[] next = new Lease[(int) capacity];
      for (Lease lease : old) {
        if (lease != null && lease != TOMBSTONE) {
          insert(next, lease, mix(lease.id()));
        }
      }
      used = live;
      slots = next;
    }

    private static void insert(Lease[] into, Lease lease, long hash) {
      int i = first(into, hash);
      while (into[i] != null) {
        i = next(into, i);
      }
      SLOT.setRelease(into, i, lease);
    }

    /** Scales the lower half of the hash, which segment selection does not use, to the capacity. */
    private static int first(Lease[] slots, long hash) {
      return (int) (((hash & 0xffff_ffffL) * slots.length) >>> Integer.SIZE);
    }

    private static int next(Lease[] slots, int i) {
      return i + 1 == slots.length ? 0 : i + 1;
    }
  }
}
