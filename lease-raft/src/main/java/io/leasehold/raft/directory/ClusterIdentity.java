package io.leasehold.raft.directory;

import io.leasehold.net.PeerAddress;
import io.leasehold.raft.proto.v1.FormedCluster;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collections;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a cluster by its initial configuration. The IDs of the cluster and of its members are
 * hashes of that, so they stay the same when members move.
 *
 * @param token distinguishes clusters with the same members
 * @param raftAddresses the name under which Raft knows each member, in the form of an address: the
 *     one that the member had when the cluster was formed. Raft's configuration, votes and
 *     snapshots hold it, so it never changes; it is not used for connecting
 * @param origin distinguishes clusters restored from a backup, regardless of token and members;
 *     empty for a cluster that started empty
 */
public record ClusterIdentity(
    String token, SortedMap<String, PeerAddress> raftAddresses, String origin) {
  /** The host suffix of a Raft address that encodes an IPv6 address. No host name ends in it. */
  private static final String IPV6_SUFFIX = ".ipv6";

  /** The host suffix of an added member's Raft address. */
  private static final String ADDED_SUFFIX = ".member";

  private static final int ADDED_PORT = 1;

  private static final String OF_CLUSTER = ", of cluster ";
  private static final Pattern FORMER_CLUSTER = Pattern.compile(OF_CLUSTER + "([0-9a-f]{1,16})$");

  public ClusterIdentity {
    raftAddresses = Collections.unmodifiableSortedMap(new TreeMap<>(raftAddresses));
  }

  /** Returns the identity of a cluster that is formed of members at these addresses. */
  public static ClusterIdentity ofNew(String token, Map<String, PeerAddress> members) {
    return ofRestored(token, members, "");
  }

  /** As {@link #ofNew}, for a cluster restored from a backup. */
  public static ClusterIdentity ofRestored(
      String token, Map<String, PeerAddress> members, String origin) {
    SortedMap<String, PeerAddress> raftAddresses = new TreeMap<>();
    members.forEach((name, address) -> raftAddresses.put(name, raftAddress(address)));
    return new ClusterIdentity(token, raftAddresses, origin);
  }

  /** Returns an origin that names the cluster of a backup without an incarnation ID. */
  public static String originInCluster(String origin, long clusterId) {
    return origin + OF_CLUSTER + Long.toHexString(clusterId);
  }

  /** Returns the cluster ID of {@link #originInCluster}; empty for any other origin. */
  public OptionalLong formerClusterId() {
    Matcher named = FORMER_CLUSTER.matcher(origin);
    return named.find()
        ? OptionalLong.of(HexFormat.fromHexDigitsToLong(named.group(1)))
        : OptionalLong.empty();
  }

  /**
   * Returns an address that Raft can serialize and parse: its format separates host, port, index
   * and priority with colons.
   */
  private static PeerAddress raftAddress(PeerAddress address) {
    String host = address.host();
    return host.indexOf(':') < 0
        ? address
        : new PeerAddress(
            host.replace(':', '-').replace('%', '_').toLowerCase(Locale.ROOT) + IPV6_SUFFIX,
            address.port());
  }

  /**
   * Returns the Raft address of a member that was added to a cluster after it was formed. It is
   * unique, even among earlier members at the same URL, so their votes never count for a successor.
   */
  public static PeerAddress raftAddressOf(long memberId) {
    return new PeerAddress(
        String.format(Locale.ROOT, "%016x", memberId) + ADDED_SUFFIX, ADDED_PORT);
  }

  /** Returns the ID of the cluster; never 0. */
  public long id() {
    StringBuilder text = new StringBuilder(token);
    raftAddresses.forEach(
        (name, address) -> text.append('\n').append(name).append('=').append(address));
    if (!origin.isEmpty()) {
      text.append('\n').append(origin);
    }
    return hash(text.toString());
  }

  /** Returns the ID of a member; never 0. */
  public long memberId(String name) {
    return hash(token + '\n' + name + '=' + raftAddresses.get(name));
  }

  /** Returns whether both have the same token and members, ignoring addresses and origin. */
  public boolean hasMembersOf(ClusterIdentity other) {
    return token.equals(other.token) && raftAddresses.keySet().equals(other.raftAddresses.keySet());
  }

  /** Returns why a member of another cluster is refused; the IDs are in hexadecimal. */
  public static String mismatch(String member, @Nullable String itsCluster, String ownCluster) {
    return String.format(
        "member %s belongs to cluster %s, but this is cluster %s; they were started with a different --initial-cluster or --initial-cluster-token, or from a different backup or recovery",
        member, itsCluster, ownCluster);
  }

  /** Returns this identity as a message for another member. */
  public FormedCluster toMessage() {
    FormedCluster.Builder message = FormedCluster.newBuilder().setToken(token).setOrigin(origin);
    raftAddresses.forEach((name, address) -> message.putRaftAddresses(name, address.toString()));
    return message.build();
  }

  /** Parses a message; returns null if it is invalid or empty. */
  public static @Nullable ClusterIdentity of(FormedCluster message) {
    SortedMap<String, PeerAddress> raftAddresses = new TreeMap<>();
    try {
      message
          .getRaftAddressesMap()
          .forEach((name, address) -> raftAddresses.put(name, PeerAddress.parse(address)));
    } catch (IllegalArgumentException e) {
      return null;
    }
    return raftAddresses.isEmpty()
        ? null
        : new ClusterIdentity(message.getToken(), raftAddresses, message.getOrigin());
  }

  private static long hash(String text) {
    try {
      byte[] digest =
          MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
      long id = ByteBuffer.wrap(digest).getLong();
      return id == 0 ? 1 : id;
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }
}
