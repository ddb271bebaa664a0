package io.leasehold.raft;

import static io.leasehold.core.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.raft.cluster.LocalCluster;
import io.leasehold.raft.net.PeerEventLoops;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.apache.commons.lang3.reflect.FieldUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests how an interrupted thread closes a member, as it does after an interrupted start. */
@Timeout(180)
@Tag("cluster")
class InterruptedCloseTest {
  @Test
  void closesThePortBeforeTheLoopsAndKeepsTheInterrupt(@TempDir Path root) throws Exception {
    try (LocalCluster cluster = LocalCluster.started(root, 1)) {
      var loops = (PeerEventLoops) FieldUtils.readField(cluster.member("n1"), "loops", true);
      CompletableFuture<Void> portMayClose = new CompletableFuture<>();
      loops.acceptor().execute(portMayClose::join);
      FutureTask<Boolean> staysInterrupted =
          new FutureTask<>(
              () -> {
                Thread.currentThread().interrupt();
                cluster.stop("n1");
                return Thread.interrupted();
              });
      Thread closer = new Thread(staysInterrupted);
      try {
        closer.start();
        await().until(() -> staysInterrupted.isDone() || waitsForThePort(closer));

        assertThat(loops.server().isShuttingDown()).isFalse();
      } finally {
        portMayClose.complete(null);
      }
      assertThat(staysInterrupted.get()).isTrue();
    }
  }

  private static boolean waitsForThePort(Thread thread) {
    return Stream.of(thread.getStackTrace()).anyMatch(at -> at.getMethodName().equals("closePort"))
        && thread.getState() == Thread.State.WAITING;
  }
}
