package io.leasehold.jepsen.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.harness.Machine;
import io.leasehold.sockets.HostPort;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class RelayNetworkTest {
  private final RelayNetwork network = new RelayNetwork("m", 3);
  private final List<Machine> machines = network.machines();
  private final Machine called = machines.get(0);

  private final ServerSocket member =
      new ServerSocket(
          called.peerListener().port(), 0, InetAddress.getByName(called.peer().host()));
  private final List<Socket> sockets = new ArrayList<>();

  RelayNetworkTest() throws IOException {
    machines.forEach(machine -> network.plug(machine, false));
  }

  @AfterEach
  void close() throws IOException {
    network.close();
    member.close();
    for (Socket socket : sockets) {
      socket.close();
    }
  }

  @Test
  void silentPartitionBlocksOneCallerUntilItIsHealed() throws IOException {
    network.cut(Set.of(new DirectedPair("m2", "m1"), new DirectedPair("m1", "m3")), false);
    Socket held = call(machines.get(1));
    assertThat(call(machines.get(2)).getInputStream().read()).isEqualTo('h');
    held.setSoTimeout(200);
    assertThatThrownBy(held.getInputStream()::read).isInstanceOf(SocketTimeoutException.class);

    network.heal();
    held.setSoTimeout(0);
    assertThat(held.getInputStream().read()).isEqualTo('h');
  }

  @Test
  void refusingPartitionEndsTheCall() throws IOException {
    network.cut(Set.of(new DirectedPair("m2", "m1")), true);
    assertThat(call(machines.get(1)).getInputStream().read()).isEqualTo(-1);
  }

  @Test
  void aMachineThatIsUnpluggedLosesTheConnectionsThatItOpened() throws IOException {
    Socket accepted = call(machines.get(1));
    assertThat(accepted.getInputStream().read()).isEqualTo('h');
    network.unplug(machines.get(1));
    assertThat(accepted.getInputStream().readAllBytes()).isNotEmpty();
  }

  @Test
  void recordedClientsDoNotReachAStray() {
    HostPort port = RelayNetwork.recordedClient(called);
    assertThatThrownBy(() -> new Socket(port.host(), port.port()).close())
        .isInstanceOf(ConnectException.class);
  }

  @Test
  void narrowLinkCarriesEveryByteButNoFasterThanItsRate() throws IOException {
    network.degrade(Set.of("m1"), LinkQuality.slow(800));
    Socket accepted = call(machines.get(1));
    long fromNanos = System.nanoTime();
    accepted.getOutputStream().write(new byte[20_000]);
    assertThat(sockets.get(0).getInputStream().readNBytes(20_000)).hasSize(20_000);
    assertThat(Duration.ofNanos(System.nanoTime() - fromNanos))
        .isGreaterThan(Duration.ofMillis(190));
    assertThat(network.isHealed()).isFalse();
    network.heal();
    assertThat(network.isHealed()).isTrue();
  }

  @Test
  void delayedLinkIsNotNarrow() throws IOException {
    network.delay(1000);
    Socket accepted = call(machines.get(1));
    // A relay that paused for each buffer would need four times the test's timeout.
    byte[] sent = new byte[32 << 20];
    new Random(1).nextBytes(sent);
    long fromNanos = System.nanoTime();
    accepted.getOutputStream().write(sent);
    byte[] received = sockets.get(0).getInputStream().readNBytes(sent.length);
    assertThat(Arrays.mismatch(sent, received)).as("the first byte that differs").isEqualTo(-1);
    assertThat(Duration.ofNanos(System.nanoTime() - fromNanos))
        .isGreaterThan(Duration.ofSeconds(1));
  }

  /** Calls as a member does, and returns the called member's end of the connection. */
  private Socket call(Machine from) throws IOException {
    Socket caller = new Socket(called.peer().host(), called.peer().port());
    caller.getOutputStream().write(from.peer().url().getBytes(StandardCharsets.UTF_8));
    Socket accepted = member.accept();
    sockets.addAll(List.of(caller, accepted));
    return accepted;
  }
}
