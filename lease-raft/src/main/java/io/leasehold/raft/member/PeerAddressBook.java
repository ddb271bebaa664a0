package io.leasehold.raft.member;

import io.leasehold.core.member.Membership;
import io.leasehold.core.state.MemberRecord;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.net.PeerRoutes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves the current peer address of each member. A member may have several: the one configured
 * here, the one recorded by the cluster, and the one it announced in its last call. The newest is
 * tried first; an address that fails moves to the end. An address reported by a third member is
 * tried second. Any thread; never blocks.
 */
public final class PeerAddressBook implements PeerRoutes {
  /** Addresses kept of one member. */
  private static final int ADDRESSES_MAX = 4;

  private static final Logger LOG = LoggerFactory.getLogger(PeerAddressBook.class);

  /** The known addresses of one member. Guarded by the address book. */
  private static final class Entry {
    private final PeerAddress raftAddress;
    private final PeerAddress configured;
    private final Deque<PeerAddress> addresses = new ArrayDeque<>();
    private String recordedUrl = "";
    private String announcedUrl = "";

    /** The newest URL announced by the member or found in its record; empty if there is none. */
    private String newestUrl = "";

    Entry(PeerAddress raftAddress, PeerAddress configured) {
      this.raftAddress = raftAddress;
      this.configured = configured;
      addresses.add(configured);
    }

    PeerAddress first() {
      return addresses.getFirst();
    }
  }

  private final Map<String, PeerAddress> configured;
  private final Roster roster;
  private final PeerRoutes ways;
  private final Supplier<List<MemberRecord>> records;
  private final Map<PeerAddress, Entry> entries = new HashMap<>();

  /**
   * Creates the address book of one member.
   *
   * @param configured the configured address of each member, by name
   * @param roster maps members to their Raft addresses
   * @param ways routes connections to an address
   * @param records supplies the cluster's member records; must not block
   */
  public PeerAddressBook(
      Map<String, PeerAddress> configured,
      Roster roster,
      PeerRoutes ways,
      Supplier<List<MemberRecord>> records) {
    this.configured = Map.copyOf(configured);
    this.roster = roster;
    this.ways = ways;
    this.records = records;
  }

  /** Returns the entry for a Raft address; null if no member has that address. */
  private @Nullable Entry entry(PeerAddress raftAddress) {
    Entry known = entries.get(raftAddress);
    if (known == null) {
      Membership member = roster.at(raftAddress);
      PeerAddress first = member == null ? null : firstAddress(member);
      if (first != null) {
        known = new Entry(raftAddress, first);
        entries.put(raftAddress, known);
      }
    }
    return known;
  }

  private @Nullable PeerAddress firstAddress(Membership member) {
    PeerAddress told = configured.get(member.name());
    return told == null ? parse(member.name(), member.peerUrl()) : told;
  }

  private @Nullable Entry entryOf(String name) {
    Membership member = roster.named(name);
    return member == null ? null : entry(PeerAddress.parse(member.raftAddress()));
  }

  @Override
  public synchronized PeerAddress toward(PeerAddress peer) {
    Entry entry = entry(peer);
    if (entry == null) {
      return ways.toward(peer);
    }
    lookUp(entry);
    return ways.toward(entry.first());
  }

  @Override
  public synchronized void notReached(PeerAddress peer, PeerAddress tried) {
    Entry entry = entry(peer);
    // Several connections to one member fail together: only the first failure advances to the next
    // address.
    if (entry != null && entry.addresses.size() > 1 && ways.toward(entry.first()).equals(tried)) {
      entry.addresses.addLast(entry.addresses.removeFirst());
    }
  }

  /**
   * Records the address that a member announced in a call. The roster may not list it yet: a member
   * that was away must reach a leader that was added meanwhile, to copy its snapshot.
   */
  public synchronized void announced(PeerAddress raftAddress, String url) {
    String name = roster.nameOf(raftAddress);
    Entry entry = entry(raftAddress);
    PeerAddress address = entry == null ? parse(name, url) : null;
    if (address != null) {
      entry = new Entry(raftAddress, address);
      entries.put(raftAddress, entry);
    }
    if (entry != null && !url.equals(entry.announcedUrl)) {
      entry.announcedUrl = url;
      learn(entry, name, url);
    }
  }

  /**
   * Records an address reported by a third member or in a registration. It may be stale or a
   * copy's, so it is tried only after the current first address.
   */
  public synchronized void reported(String name, String url) {
    Entry entry = entryOf(name);
    PeerAddress address = entry == null ? null : parse(name, url);
    if (entry != null && address != null && !entry.addresses.contains(address)) {
      LOG.info("member {} is reported to be at {}", name, address);
      PeerAddress first = entry.addresses.removeFirst();
      entry.addresses.addFirst(address);
      entry.addresses.addFirst(first);
      dropSurplus(entry);
    }
  }

  /**
   * Returns the newest announced or recorded URL of each member, by name. Omits members known only
   * from the settings.
   */
  public synchronized Map<String, String> peerUrls() {
    Map<String, String> urls = new HashMap<>();
    for (Membership member : roster.present()) {
      Entry entry = member.name().isEmpty() ? null : entryOf(member.name());
      if (entry != null) {
        lookUp(entry);
        if (!entry.newestUrl.isEmpty()) {
          urls.put(member.name(), entry.newestUrl);
        }
      }
    }
    return urls;
  }

  private void lookUp(Entry entry) {
    Membership member = roster.at(entry.raftAddress);
    if (member == null) {
      return;
    }
    String url = recordedUrl(member);
    if (!url.equals(entry.recordedUrl)) {
      boolean isFirstRecord = entry.recordedUrl.isEmpty();
      entry.recordedUrl = url;
      if (isFirstRecord && url.equals(entry.raftAddress.url())) {
        keepAsLast(entry, entry.raftAddress);
      } else {
        learn(entry, member.name(), url);
      }
    }
  }

  /** Returns a member's recorded URL; a member that never started has none of its own. */
  private String recordedUrl(Membership member) {
    if (member.name().isEmpty()) {
      return member.peerUrl();
    }
    for (MemberRecord record : records.get()) {
      if (record.name().equals(member.name())) {
        return record.peerUrl();
      }
    }
    return "";
  }

  /**
   * Adds the address that a member had when the cluster was formed. A moved member's record keeps
   * that address until the member registers again, so the settings take precedence.
   */
  private static void keepAsLast(Entry entry, PeerAddress address) {
    if (!entry.addresses.contains(address)) {
      entry.addresses.addLast(address);
      dropSurplus(entry);
    }
  }

  private static void learn(Entry entry, String name, String url) {
    PeerAddress address = url.isEmpty() ? null : parse(name, url);
    if (address == null) {
      return;
    }
    entry.newestUrl = url;
    if (!entry.addresses.contains(address)) {
      LOG.info("member {} is at {}", name, address);
    }
    entry.addresses.remove(address);
    entry.addresses.addFirst(address);
    dropSurplus(entry);
  }

  private static @Nullable PeerAddress parse(String name, String url) {
    try {
      return PeerAddress.ofUrl(url);
    } catch (IllegalArgumentException e) {
      LOG.warn("member {} has an invalid address, {}: {}", name, url, e.getMessage());
      return null;
    }
  }

  private static void dropSurplus(Entry entry) {
    if (entry.addresses.size() > ADDRESSES_MAX) {
      PeerAddress last = entry.addresses.removeLast();
      if (last.equals(entry.configured)) {
        entry.addresses.removeLast();
        entry.addresses.addLast(last);
      }
    }
  }
}
