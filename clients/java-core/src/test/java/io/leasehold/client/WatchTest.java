package io.leasehold.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.leasehold.api.etcdserverpb.WatchResponse;
import io.leasehold.client.sim.Request;
import io.leasehold.client.sim.Request.Kind;
import io.leasehold.client.sim.SimulatedMember.Peer;
import io.leasehold.core.state.MemoryStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.event.Level;

/** Tests a user's watch whose stream breaks, where no incarnation has an ID. */
@Timeout(60)
final class WatchTest {
  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster();
  private final List<WatchEvent> events = new CopyOnWriteArrayList<>();

  @BeforeEach
  void watch() {
    cluster.member.restore(new MemoryStore(), 50);
    Watcher unused =
        cluster
            .context
            .observableKeys()
            .watches()
            .watch(KeyRange.of(Bytes.of("k")), 0, events::add);
    assertThat(cluster.watchCount()).as("created before the call returns").isOne();
  }

  private void reconnect() {
    cluster.network.breakStreams();
    cluster.pass(Duration.ofSeconds(10));
  }

  @Test
  void aClusterWithALowerRevisionIsANewIncarnation() {
    cluster.member.restore(new MemoryStore(), 3);
    reconnect();
    assertThat(events).containsExactly(new WatchEvent.Compacted(51, 4));
  }

  /** Confirms a watch at revision 0. */
  private record Lagging(Peer client) implements Peer {
    @Override
    public void send(Message message) {
      WatchResponse response = (WatchResponse) message;
      client.send(response.getCreated() ? response.toBuilder().clearHeader().build() : response);
    }

    @Override
    public boolean isOpen() {
      return client.isOpen();
    }
  }

  @Test
  void aLaggingMemberIsNotANewIncarnation() {
    cluster
        .script(Kind.WATCH)
        .add(request -> cluster.member.serve(request.message(), new Lagging(request.call())));
    cluster.network.breakStreams();
    cluster.member.put("k", "");
    cluster.pass(Duration.ofSeconds(1));
    assertThat(events).singleElement().isInstanceOf(WatchEvent.Changed.class);
  }

  @Test
  void aLimitIsOutlastedWithOneWarningAndAMissingPermissionIsNot() {
    cluster.always(Kind.WATCH, Request::refuse);
    reconnect();
    assertThat(cluster.asked(Kind.WATCH)).isLessThan(40);
    assertThat(RecordedLogs.lines(Level.WARN, "refuses a watch")).hasSize(1);
    cluster.script(Kind.WATCH).clear();
    cluster.fail(Kind.WATCH, Status.PERMISSION_DENIED);
    reconnect();
    assertThat(events).containsExactly(new WatchEvent.Ended("PERMISSION_DENIED"));
  }

  @Test
  void aSilentMemberIsLeftWithinTheRequestTimeout() {
    cluster.script(Kind.WATCH).add(request -> {});
    reconnect();
    assertThat(cluster.watchCount()).isOne();
    assertThat(RecordedLogs.lines(Level.WARN, "a watch")).isEmpty();
  }
}
