package io.leasehold.bench.cluster;

import io.leasehold.harness.Backend;
import io.leasehold.harness.Cluster;
import io.leasehold.harness.Machine;
import io.leasehold.harness.MemberProcess;
import io.leasehold.harness.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.Version;
import org.apache.zookeeper.client.FourLetterWordMain;
import org.apache.zookeeper.common.X509Exception;

/**
 * Runs ZooKeeper servers as processes on loopback, with the JDK and the class path of this program.
 * Main thread only.
 */
public final class ZooKeeperCluster extends Cluster<MemberProcess> {
  private static final String HOST = "127.0.0.1";

  /** The long {@code syncLimit} keeps the leader in place while all servers are paused. */
  private static final String SETTINGS =
      """
      tickTime=2000
      initLimit=10
      syncLimit=600
      forceSync=yes
      admin.enableServer=false
      4lw.commands.whitelist=srvr
      """;

  private final String heap;

  private ZooKeeperCluster(String heap) {
    this.heap = heap;
  }

  /**
   * Starts servers in a directory of their own and waits until they serve.
   *
   * @param heap of each server's JVM, as {@code -Xmx} takes it
   */
  public static ZooKeeperCluster start(int size, String heap, MemberDisks disks) {
    ZooKeeperCluster cluster = new ZooKeeperCluster(heap);
    Path home = BenchCluster.temporaryHome(cluster);
    Backend backend = (member, etcdFlags) -> cluster.launch(member);
    for (Machine machine : Machine.onFreePorts(HOST, size)) {
      cluster.members().add(new MemberProcess(backend, machine, home));
    }
    disks.provide(cluster, home);
    cluster.startAndAwait(cluster.members());
    return cluster;
  }

  public static String version() {
    return Version.getVersion().replaceFirst("-.*", "");
  }

  private Program launch(MemberProcess member) {
    Path data = member.dataDirectory();
    Path file = data.resolve("zoo.cfg");
    try {
      Files.createDirectories(data);
      Files.writeString(data.resolve("myid"), id(member) + "\n");
      Files.writeString(file, configuration(member));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    List<String> command =
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx" + heap,
            "-cp",
            System.getProperty("java.class.path"),
            "org.apache.zookeeper.server.quorum.QuorumPeerMain");
    return Backend.processes(command, Map.of()).start(member, List.of(file.toString()));
  }

  private String configuration(MemberProcess member) {
    List<String> lines = new ArrayList<>();
    lines.add("dataDir=" + member.dataDirectory());
    lines.add("clientPortAddress=" + HOST);
    lines.add("clientPort=" + member.clientPort());
    for (MemberProcess server : members()) {
      int electionPort = server.machine().metrics().port();
      lines.add("server." + id(server) + "=" + server.machine().peer() + ":" + electionPort);
    }
    return SETTINGS + String.join("\n", lines);
  }

  private int id(MemberProcess member) {
    return members().indexOf(member) + 1;
  }

  /** A server reports its mode only while it serves clients. */
  @Override
  public boolean isReady() {
    return members().stream().allMatch(member -> report(member).contains("Mode: "));
  }

  /** Returns a server that does not lead, or else the only one. */
  public MemberProcess follower() {
    return members().stream()
        .filter(member -> report(member).contains("Mode: follower"))
        .findFirst()
        .orElse(member(0));
  }

  /** Returns what a server says of itself; empty if it does not answer. */
  private static String report(MemberProcess member) {
    try {
      return FourLetterWordMain.send4LetterWord(HOST, member.clientPort(), "srvr");
    } catch (IOException | X509Exception e) {
      return "";
    }
  }
}
