package io.leasehold.api.incarnation;

import java.util.Optional;

/**
 * Identifies an incarnation as clients see it: the log that began with one bootstrap, restore or
 * recovery.
 *
 * @param clusterId as in etcd's response header; 0 if the server sends none
 * @param id 0 if the member has none, as with etcd or before the first leader has committed it
 */
public record ClusterIncarnation(long clusterId, long id) {
  private static final int HEX = 16;

  /** Parses the form of {@link #header}; empty for any other text. */
  public static Optional<ClusterIncarnation> parse(String header) {
    int dash = header.indexOf('-');
    if (dash < 0) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          new ClusterIncarnation(
              Long.parseUnsignedLong(header, 0, dash, HEX),
              Long.parseUnsignedLong(header, dash + 1, header.length(), HEX)));
    } catch (NumberFormatException e) {
      return Optional.empty();
    }
  }

  /** Returns the value of {@link IncarnationHeaders#INCARNATION}. */
  public String header() {
    return Long.toHexString(clusterId) + "-" + Long.toHexString(id);
  }

  /** Returns whether both can be one incarnation: an ID that one of them lacks is no difference. */
  public boolean matches(ClusterIncarnation other) {
    return agree(clusterId, other.clusterId) && agree(id, other.id);
  }

  private static boolean agree(long one, long other) {
    return one == other || one == 0 || other == 0;
  }

  /** Returns this incarnation with the IDs that it lacks, taken from a matching one. */
  ClusterIncarnation completedBy(ClusterIncarnation other) {
    return new ClusterIncarnation(
        clusterId == 0 ? other.clusterId : clusterId, id == 0 ? other.id : id);
  }

  @Override
  public String toString() {
    return "cluster "
        + Long.toHexString(clusterId)
        + (id == 0 ? "" : " (incarnation " + Long.toHexString(id) + ")");
  }
}
