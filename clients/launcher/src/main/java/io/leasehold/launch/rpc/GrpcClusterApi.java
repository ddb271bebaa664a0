package io.leasehold.launch.rpc;

import io.leasehold.api.etcdserverpb.StatusResponse;
import io.leasehold.cli.wire.WireException;
import io.leasehold.launch.ClusterApi;
import io.leasehold.launch.LaunchException;
import io.leasehold.tls.CertificateDirectory;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;

/** Runs each of the launcher's steps on connections of its own. */
public final class GrpcClusterApi implements ClusterApi {
  private static final long START_SECONDS_MAX = 120;

  @Override
  public void issueCertificates(Path directory) {
    LocalSecurity.issueCertificates(new CertificateDirectory(directory));
  }

  @Override
  public void smokeTest(Cluster cluster) {
    connect(cluster, members -> new SmokeCheck(members, System.out).run(START_SECONDS_MAX));
  }

  @Override
  public void enableAuth(Cluster cluster) {
    Path tls = cluster.tls().orElseThrow();
    connect(cluster, members -> LocalSecurity.enableAuth(members.currentLeader(), tls));
    System.out.println("  clients without a user are rejected");
  }

  @Override
  public void awaitCaughtUp(Cluster cluster, String name) {
    connect(
        cluster,
        members -> {
          long startNanos = System.nanoTime();
          Optional<StatusResponse> status =
              members.awaitCaughtUp(members.named(name), START_SECONDS_MAX);
          if (status.isEmpty()) {
            System.out.printf(
                "%s runs, and waits for a leader: that takes a majority of the %s members; start another with %s%n",
                name, cluster.members().size(), cluster.suggest().apply("restart N"));
            return;
          }
          long index = status.get().getRaftAppliedIndex();
          double seconds = (System.nanoTime() - startNanos) / 1e9;
          System.out.printf(
              Locale.ROOT, "%s runs, applied index %d, after %.1f s%n", name, index, seconds);
        });
  }

  @Override
  public void add(Cluster cluster, String name) {
    connect(cluster, members -> new ClusterResizer(members).add(members.named(name)));
  }

  @Override
  public void awaitVote(Cluster cluster, String name) {
    connect(
        cluster,
        all -> new ClusterResizer(all).awaitVote(all.named(name), START_SECONDS_MAX, System.out));
  }

  @Override
  public void remove(Cluster cluster, String name) {
    connect(cluster, members -> new ClusterResizer(members).remove(members.named(name)));
  }

  @Override
  public String leader(Cluster cluster) {
    StringBuilder name = new StringBuilder();
    connect(cluster, members -> name.append(members.currentLeader().name()));
    return name.toString();
  }

  @Override
  public void printStatus(Cluster cluster) {
    connect(cluster, members -> StatusTable.print(members, System.out));
  }

  private static void connect(Cluster cluster, Consumer<Members> step) {
    try (Members members = new Members(cluster)) {
      step.accept(members);
    } catch (WireException e) {
      throw new LaunchException("a call to a member failed: " + e.getMessage());
    }
  }
}
