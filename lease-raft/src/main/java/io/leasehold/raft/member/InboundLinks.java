package io.leasehold.raft.member;

import io.leasehold.net.PeerAddress;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Tracks the links that other members have open to this one: two from each. Any thread. */
public final class InboundLinks {
  /** One stream, and the member that opened it. */
  public static final class Link {
    private final Peer peer;
    private final @Nullable PeerAddress raftAddress;
    private volatile boolean hasReceived;

    public Link(Peer peer, @Nullable PeerAddress raftAddress) {
      this.peer = peer;
      this.raftAddress = raftAddress;
    }

    public @Nullable PeerAddress raftAddress() {
      return raftAddress;
    }

    public void received() {
      if (!hasReceived) {
        hasReceived = true;
      }
    }
  }

  private final Set<Link> links = new HashSet<>();

  /** Adds a link, unless {@link #objectionToCopy} returns a reason; returns that. */
  public synchronized @Nullable String add(Link link) {
    String why = objectionToCopy(link.peer.name(), link.peer.identity(), link.peer.peerUrl());
    if (why == null) {
      links.add(link);
    }
    return why;
  }

  /** Removes a link, and returns whether its member has no other. */
  public synchronized boolean remove(Link link) {
    links.remove(link);
    return links.stream().noneMatch(other -> other.peer.name().equals(link.peer.name()));
  }

  /** Returns the peer URL of the process that is connected with this data directory, or null. */
  public synchronized @Nullable String connectedUrl(String identity) {
    for (Link link : links) {
      if (link.peer.identity().equals(identity)) {
        return link.peer.peerUrl();
      }
    }
    return null;
  }

  /**
   * Returns the reason to reject a member that already has a link open from another address: its
   * data directory was copied, or its previous process has not exited yet. Returns null when there
   * is no such link.
   *
   * @param peerUrl null if the member declares none, which is not checked
   */
  public @Nullable String objectionToCopy(String name, String identity, @Nullable String peerUrl) {
    String connected = connectedUrl(identity);
    return peerUrl == null || connected == null || connected.equals(peerUrl)
        ? null
        : String.format(
            "member %s is connected from %s with the same data: a copy of its data directory must"
                + " not run at %s",
            name, PeerAddress.shown(connected), PeerAddress.shown(peerUrl));
  }

  /** Returns the Raft addresses of the members that have sent a frame since the last call. */
  public synchronized Set<PeerAddress> takeSenders() {
    Set<PeerAddress> senders = new HashSet<>();
    for (Link link : links) {
      if (link.hasReceived && link.raftAddress != null) {
        link.hasReceived = false;
        senders.add(link.raftAddress);
      }
    }
    return senders;
  }
}
