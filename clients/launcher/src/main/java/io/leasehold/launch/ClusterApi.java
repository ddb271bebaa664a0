package io.leasehold.launch;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Declares the steps that need a build: requests to members, and certificates. Each blocks, prints
 * its result, and throws {@link LaunchException} if it fails.
 */
public interface ClusterApi {
  /** Describes a member's process. Its PID is 0 if it is down; a frozen one cannot respond. */
  record Member(String name, int clientPort, long pid, boolean isFrozen) {}

  /** Describes a cluster: its members, its certificates, and how to type a command for it. */
  record Cluster(List<Member> members, Optional<Path> tls, UnaryOperator<String> suggest) {}

  void issueCertificates(Path directory);

  /** Waits for a leader, then grants, renews and revokes a lease. */
  void smokeTest(Cluster cluster);

  void enableAuth(Cluster cluster);

  /** Waits until a member has caught up, if enough members run to elect a leader. */
  void awaitCaughtUp(Cluster cluster, String name);

  void add(Cluster cluster, String name);

  void awaitVote(Cluster cluster, String name);

  void remove(Cluster cluster, String name);

  String leader(Cluster cluster);

  void printStatus(Cluster cluster);
}
