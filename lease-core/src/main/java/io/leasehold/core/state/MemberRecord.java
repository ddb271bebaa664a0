package io.leasehold.core.state;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Records the addresses and the data directory that a member has registered.
 *
 * @param name the member's name
 * @param identity identity of the data directory that may act under that name
 * @param clientUrls where its clients reach it
 * @param peerUrl where the other members reach it; empty until the member has registered under
 *     cluster version 1
 */
public record MemberRecord(String name, String identity, List<String> clientUrls, String peerUrl) {
  public MemberRecord {
    clientUrls = List.copyOf(clientUrls);
  }

  /** Creates the record of a member whose peer URL is not known. */
  public MemberRecord(String name, String identity, List<String> clientUrls) {
    this(name, identity, clientUrls, "");
  }

  /** Returns the record with a name; null if there is none. */
  public static @Nullable MemberRecord named(List<MemberRecord> records, String name) {
    return records.stream().filter(record -> record.name().equals(name)).findFirst().orElse(null);
  }
}
