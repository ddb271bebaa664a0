package io.leasehold.core.event;

import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.command.HandOverRecord;
import io.leasehold.core.event.EntryEvents.EndedLeases;
import io.leasehold.core.key.Attachment;
import io.leasehold.core.key.AttachmentListener;
import io.leasehold.core.lease.Holder;
import io.leasehold.core.lease.Lease;
import io.leasehold.core.lease.LeaseTable;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Records the lease, key and member events of each applied log entry, for the event log that
 * operators query. Apply thread.
 *
 * <p>What it writes depends on the entry and the replicated state alone (rule S10). Thousands of
 * leases may end at once, so their events are appended to one array, without an object for each.
 */
public final class EventRecorder implements AttachmentListener {
  /** Maximum number of detached keys recorded per entry. The rest are only counted. */
  static final int DETACHED_MAX = 4096;

  private final LeaseTable leases;
  private final EventWriter kept = new EventWriter();
  private final EventWriter passing = new EventWriter();
  private final List<EndedLeases> ended = new ArrayList<>();
  private boolean isRecording;
  private long index;
  private long timeMillis;
  private int ordinal;
  private ClientIdentity client = ClientIdentity.NONE;
  private int keysDeleted;
  private int keysOverwritten;
  private boolean isRestore;

  public EventRecorder(LeaseTable leases) {
    this.leases = leases;
  }

  /**
   * Starts recording the next entry.
   *
   * @param entryMillis when its commands were proposed
   * @param isToRecord false while members may not understand the records
   */
  public void entryBegins(long entryIndex, long entryMillis, boolean isToRecord) {
    isRecording = isToRecord;
    index = entryIndex;
    timeMillis = entryMillis;
    ordinal = 0;
    keysDeleted = 0;
    keysOverwritten = 0;
    isRestore = false;
    kept.clear();
    passing.clear();
    ended.clear();
  }

  /** Returns the entry's events; null if there are none. */
  public @Nullable EntryEvents entryEnds(long revision) {
    return ordinal == 0
        ? null
        : new EntryEvents(
            index,
            revision,
            kept.toBytes(),
            passing.toBytes(),
            ended,
            keysDeleted,
            keysOverwritten,
            isRestore);
  }

  /** Starts recording a command requested by this client. */
  public void commandBegins(ClientIdentity newClient) {
    client = newClient;
  }

  public void granted(Lease lease) {
    if (isRecording) {
      begin(passing, EventFormat.LEASE_GRANTED);
      passing.putLong(lease.id());
      passing.putHolder(lease.holder());
      passing.putNumber(lease.ttlMillis());
    }
  }

  // Ended leases

  /** Begins a command that ends at least one lease. */
  public void endsBegin(EndCause cause) {
    if (isRecording) {
      begin(kept, EventFormat.LEASES_ENDED);
      kept.putByte(cause.code());
      kept.putClient(client);
    }
  }

  /** Records that a lease ends; {@link #ended(Attachment)} follows for each of its keys. */
  public void endBegins(Lease lease) {
    if (isRecording) {
      ordinal++;
      kept.putByte(EventFormat.NEXT);
      kept.putLong(lease.id());
      kept.putHolder(lease.holder());
    }
  }

  @Override
  public void ended(Attachment attachment) {
    if (isRecording) {
      kept.putByte(EventFormat.NEXT);
      kept.putAttachment(attachment);
    }
  }

  /** Closes the record of a lease. */
  public void endComplete() {
    if (isRecording) {
      kept.putByte(EventFormat.LAST);
    }
  }

  /**
   * Closes the record of a command that ends leases.
   *
   * @param endedLeases not to be changed any more
   */
  public void endsComplete(EndCause cause, List<Lease> endedLeases) {
    if (isRecording) {
      kept.putByte(EventFormat.LAST);
      ended.add(new EndedLeases(cause, endedLeases));
    }
  }

  // Keys of live leases

  @Override
  public void attached(long leaseId, Attachment attachment) {
    if (isRecording) {
      begin(passing, EventFormat.KEY_ATTACHED);
      passing.putLong(leaseId);
      passing.putHolder(holderOf(leaseId));
      passing.putAttachment(attachment);
    }
  }

  @Override
  public void detached(long leaseId, Attachment attachment, boolean isDeleted) {
    if (!isRecording) {
      return;
    }
    keysDeleted += isDeleted ? 1 : 0;
    keysOverwritten += isDeleted ? 0 : 1;
    if (keysDeleted + keysOverwritten <= DETACHED_MAX) {
      begin(kept, EventFormat.KEY_DETACHED);
      kept.putByte((isDeleted ? EndCause.DELETED : EndCause.OVERWRITTEN).code());
      kept.putClient(client);
      kept.putLong(leaseId);
      kept.putHolder(holderOf(leaseId));
      kept.putAttachment(attachment);
    }
  }

  /** See {@link ClusterEvent.HandOverAsked}. */
  public void handOverAsked(
      long leaseId, Attachment key, HandOverRecord request, boolean isOverdue) {
    if (isRecording) {
      begin(kept, EventFormat.HAND_OVER_ASKED);
      kept.putHandOver(
          new ClusterEvent.HandOverAsked(leaseId, holderOf(leaseId), key, request, isOverdue));
    }
  }

  private Holder holderOf(long leaseId) {
    Lease lease = leases.get(leaseId);
    return lease == null ? Holder.UNKNOWN : lease.holder();
  }

  // The cluster

  /** Records that a member has become leader. */
  public void leaderChanged(long term, String leader) {
    if (isRecording) {
      begin(kept, EventFormat.LEADER_CHANGED);
      kept.putNumber(term);
      kept.putText(leader);
    }
  }

  /** Records that a member has joined, or has moved. */
  public void memberRegistered(String member, String peerUrl) {
    if (isRecording) {
      begin(kept, EventFormat.MEMBER_REGISTERED);
      kept.putText(member);
      kept.putText(peerUrl);
    }
  }

  public void memberLeft(String member) {
    if (isRecording) {
      begin(kept, EventFormat.MEMBER_LEFT);
      kept.putText(member);
    }
  }

  /** Records that the cluster was restored from a backup. */
  public void restored() {
    if (isRecording) {
      isRestore = true;
      begin(kept, EventFormat.STATE_RESTORED);
    }
  }

  /**
   * Starts an event with its ordinal in the entry; a list of ended leases has the ordinal of its
   * first item.
   */
  private void begin(EventWriter writer, int mark) {
    if (writer.length() == 0) {
      writer.putByte(EventFormat.VERSION);
      writer.putLong(timeMillis);
    }
    writer.putByte(mark);
    writer.putNumber(ordinal + 1L);
    if (mark != EventFormat.LEASES_ENDED) {
      ordinal++;
    }
  }
}
