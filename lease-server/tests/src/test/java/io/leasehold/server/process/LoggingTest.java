package io.leasehold.server.process;

import static io.leasehold.core.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.util.ContextInitializer;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.util.IllegalReferenceCountException;
import io.leasehold.server.config.LogSettings;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/** Tests which log messages a member writes and which it suppresses. */
@Isolated // reads the log of the whole JVM
final class LoggingTest {
  private final ByteArrayOutputStream written = new ByteArrayOutputStream();
  private final PrintStream before = System.err;

  @BeforeEach
  void configure() {
    System.setErr(new PrintStream(written, true, StandardCharsets.UTF_8));
    Logging.configure("info", LogSettings.Format.TEXT);
  }

  @AfterEach
  void restore() throws Exception {
    SLF4JBridgeHandler.uninstall();
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    context.reset();
    new ContextInitializer(context).autoConfig();
    System.setErr(before);
  }

  @Test
  void learnerThatHasNotStartedIsNotLoggedAsAnError() {
    var raft = LoggerFactory.getLogger("com.alipay.sofa.jraft.core.NodeImpl");
    raft.error("Node {} start the learner replicator failed, peer={}.", "n1", "n4");
    raft.error("another error");
    assertThat(written.toString(StandardCharsets.UTF_8))
        .contains("another error")
        .doesNotContain("n4");
  }

  @Test
  void connectionThatArrivesWhileItsPortClosesLogsNoStackTrace() {
    var netty = LoggerFactory.getLogger(ChannelInitializer.class);
    netty.warn("a late connection", new IllegalReferenceCountException(0, 1));
    netty.warn("another failure", new IllegalStateException());
    assertThat(written.toString(StandardCharsets.UTF_8))
        .contains("another failure")
        .doesNotContain("a late connection");
  }

  /** Its container may be gone for long, and is asked for all the time. */
  @Test
  void unresolvableMemberNameLogsNoStackTrace() throws Exception {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("no-such-member.invalid", 2380).usePlaintext().build();
    try {
      await().until(() -> channel.getState(true) == ConnectivityState.TRANSIENT_FAILURE);
    } finally {
      channel.shutdownNow();
    }
    LoggerFactory.getLogger(LoggingTest.class).info("a line of our own");

    assertThat(written.toString(StandardCharsets.UTF_8))
        .contains("a line of our own")
        .doesNotContain("no-such-member", "\tat ");
  }
}
