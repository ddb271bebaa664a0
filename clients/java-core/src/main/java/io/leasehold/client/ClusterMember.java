package io.leasehold.client;

import java.util.List;

/**
 * Describes a member of the cluster.
 *
 * @param id never 0; printed in hexadecimal
 * @param name its name; empty until its first start
 * @param peerUrls its URLs for other members
 * @param clientUrls its URLs for clients
 * @param isLearner whether it has no vote yet
 */
public record ClusterMember(
    long id, String name, List<String> peerUrls, List<String> clientUrls, boolean isLearner) {
  public ClusterMember {
    peerUrls = List.copyOf(peerUrls);
    clientUrls = List.copyOf(clientUrls);
  }
}
