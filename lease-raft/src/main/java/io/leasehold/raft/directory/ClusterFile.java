package io.leasehold.raft.directory;

import io.leasehold.net.PeerAddress;
import io.leasehold.raft.Exceptions;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Persists the initial cluster configuration in the data directory, so that a member keeps its
 * cluster ID when --initial-cluster changes later. A line holds the Raft address and the name of a
 * member that formed it. {@link DataDirectory} checks the cluster's ID, a hash of all this, so a
 * damaged file is never trusted. A member that was added later has a line with its own ID.
 * Stateless.
 */
public final class ClusterFile {
  static final String FILE = "cluster.properties";

  private static final String TOKEN = "token";
  private static final String ORIGIN = "origin";
  private static final String ADDED = "added";
  private static final int HEX = 16;

  private ClusterFile() {}

  /**
   * Returns the member identity stored in a data directory. A directory in which Raft never ran has
   * none, since the settings of its first start may have been wrong. In that case, or if the stored
   * identity is that of an initial member of a cluster with another token, the member belongs to
   * the configured cluster.
   */
  public static MemberIdentity read(Path directory, ClusterIdentity configured, String name) {
    MemberIdentity bySettings = MemberIdentity.ofInitialMember(configured, name);
    try {
      String id = IdentityFile.read(directory).cluster();
      if (!DataDirectory.hasRun(directory)) {
        return bySettings;
      }
      String text = Files.readString(directory.resolve(FILE));
      ClusterIdentity formed = parse(text);
      long addedId = addedId(text);
      return id.equals(hex(formed)) && (addedId != 0 || formed.token().equals(configured.token()))
          ? new MemberIdentity(formed, name, addedId, List.of())
          : bySettings;
    } catch (IOException | IllegalArgumentException e) {
      // A directory without this file, or damage, which DataDirectory reports.
      return bySettings;
    }
  }

  /**
   * Returns the identity of the cluster that the data directory belongs to.
   *
   * @throws IOException if it is not known there; the message says why in a few words
   */
  public static ClusterIdentity read(Path directory) throws IOException {
    String id = IdentityFile.read(directory).cluster();
    try {
      ClusterIdentity formed = parse(Files.readString(directory.resolve(FILE)));
      if (id.equals(hex(formed))) {
        return formed;
      }
    } catch (IllegalArgumentException e) {
      throw new IOException(FILE + " is damaged", e);
    }
    throw new IOException(FILE + " does not belong to cluster " + id);
  }

  /** Writes a member's identity durably, unless it is already stored. */
  public static void write(Path directory, MemberIdentity member) throws DataDirectoryException {
    Path file = directory.resolve(FILE);
    String text =
        text(member.cluster())
            + (member.isAdded() ? ADDED + "=" + added(member.addedId()) + "\n" : "");
    try {
      if (!Files.exists(file) || !Files.readString(file).equals(text)) {
        IdentityFile.replace(file, text);
      }
    } catch (IOException e) {
      throw new DataDirectoryException(file + ": cannot be written: " + Exceptions.message(e), e);
    }
  }

  private static String text(ClusterIdentity cluster) {
    StringBuilder text =
        new StringBuilder("# The cluster as it was formed. Members may have moved. Do not edit.\n")
            .append(TOKEN)
            .append('=')
            .append(URLEncoder.encode(cluster.token(), StandardCharsets.UTF_8))
            .append('\n');
    if (!cluster.origin().isEmpty()) {
      text.append(ORIGIN).append('=').append(cluster.origin()).append('\n');
    }
    cluster
        .raftAddresses()
        .forEach((name, address) -> text.append(address).append('=').append(name).append('\n'));
    return text.toString();
  }

  /** Returns an ID with its complement, to detect corruption. */
  private static String added(long memberId) {
    return String.format(Locale.ROOT, "%016x-%016x", memberId, ~memberId);
  }

  /** Returns the ID of a member that was added; 0 for one that formed the cluster. */
  private static long addedId(String text) {
    for (String line : text.split("\n", -1)) {
      if (line.startsWith(ADDED + "=")) {
        String value = line.substring(ADDED.length() + 1);
        int dash = value.indexOf('-');
        long memberId = Long.parseUnsignedLong(value.substring(0, Math.max(0, dash)), HEX);
        if (!value.equals(added(memberId))) {
          throw new IllegalArgumentException(value + " is no ID of a member");
        }
        return memberId;
      }
    }
    return 0;
  }

  private static ClusterIdentity parse(String text) {
    String token = "";
    String origin = "";
    SortedMap<String, PeerAddress> raftAddresses = new TreeMap<>();
    for (String line : text.split("\n", -1)) {
      int equals = line.indexOf('=');
      if (equals > 0 && line.charAt(0) != '#') {
        String key = line.substring(0, equals);
        String value = line.substring(equals + 1);
        if (key.equals(TOKEN)) {
          token = URLDecoder.decode(value, StandardCharsets.UTF_8);
        } else if (key.equals(ORIGIN)) {
          origin = value;
        } else if (!key.equals(ADDED)) {
          raftAddresses.put(value, PeerAddress.parse(key));
        }
      }
    }
    return new ClusterIdentity(token, raftAddresses, origin);
  }

  private static String hex(ClusterIdentity cluster) {
    return String.format(Locale.ROOT, "%016x", cluster.id());
  }
}
