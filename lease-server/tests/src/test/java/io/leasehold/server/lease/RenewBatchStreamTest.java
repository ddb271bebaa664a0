package io.leasehold.server.lease;

import static io.leasehold.core.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.api.v1.RenewBatchRequest;
import io.leasehold.api.v1.RenewBatchResponse;
import io.leasehold.core.command.Command;
import io.leasehold.core.lessor.Lessor;
import io.leasehold.server.auth.Caller;
import io.leasehold.server.call.OpenStreams;
import io.leasehold.server.call.ResponseHeaders;
import io.leasehold.server.contact.ClientProbers;
import io.leasehold.server.contact.LastRenewals;
import io.leasehold.server.fake.AllPermissions;
import io.leasehold.server.fake.FakeCall;
import io.leasehold.server.fake.FakeCluster;
import io.leasehold.server.fake.FakeReplica;
import io.leasehold.server.fake.RoutedReplicas;
import io.leasehold.server.metrics.ServerMetrics;
import io.leasehold.server.route.RequestRouter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests when a batch stream responds and when it requests more, with a test-controlled queue as the
 * event loop.
 */
final class RenewBatchStreamTest {
  @AutoClose private final RoutedReplicas replicas = new RoutedReplicas("n1");
  private final ArrayDeque<Runnable> nextTurn = new ArrayDeque<>();
  private final Call call = new Call();
  private final FakeReplica replica = replicas.replica("n1");
  private final RequestRouter router = replicas.router("n1");
  private RenewBatchStream stream;

  @BeforeEach
  void open() {

    RenewalContext shared =
        new RenewalContext(
            router,
            AllPermissions.renewals(router),
            new ResponseHeaders(1, 2, replica.log(), replica.state()),
            new OpenStreams(1000, replicas.scheduler()),
            new LastRenewals(
                replica.leases(),
                System::nanoTime,
                System::currentTimeMillis,
                new ClientProbers(System::currentTimeMillis)),
            System::nanoTime,
            new ServerMetrics(new SimpleMeterRegistry()));
    stream = new RenewBatchStream(shared, Caller.UNKNOWN, call, nextTurn::add);
    stream.open(false);
  }

  private void send(int leases) {
    stream.onNext(
        RenewBatchRequest.newBuilder()
            .addAllLeaseIds(LongStream.rangeClosed(1, leases).boxed().toList())
            .build());
  }

  private void sendEmpty() {
    stream.onNext(RenewBatchRequest.getDefaultInstance());
  }

  @Test
  void smallBatchesAreAskedForOneAfterTheOther() {
    assertThat(call.asked).isEqualTo(1);
    for (int i = 1; i <= 100; i++) {
      sendEmpty();
      assertThat(call.asked).isEqualTo(1 + i);
    }
    assertThat(nextTurn).isEmpty();
  }

  @Test
  void streamYieldsTheEventLoopAfterAFullBatch() {
    replica.certain(false);
    replica.barriersPass(false);
    send(RequestRouter.BATCH_LEASES_MAX);
    assertThat(call.asked).isEqualTo(1);
    nextTurn.remove().run();
    assertThat(call.asked).isEqualTo(2);
    // Several that are as large together as a full one count as one.
    send(RequestRouter.BATCH_LEASES_MAX / 2);
    assertThat(call.asked).isEqualTo(3);
    send(RequestRouter.BATCH_LEASES_MAX / 2);
    assertThat(call.asked).isEqualTo(3);
    nextTurn.remove().run();
    assertThat(call.asked).isEqualTo(4);
    replica.barriersPass(true);
    await().until(() -> call.answers().size() == 3);
  }

  @Test
  void unansweredBatchesAreBoundedByTheWindow() {
    replica.certain(false);
    replica.barriersPass(false);
    for (int i = 0; i < RenewBatchStream.WINDOW; i++) {
      send(1);
    }
    assertThat(call.asked).isEqualTo(RenewBatchStream.WINDOW);
    assertThat(call.answers()).isEmpty();
    replica.barriersPass(true);
    await().until(() -> call.answers().size() == RenewBatchStream.WINDOW);
    await().until(() -> call.asked() == RenewBatchStream.WINDOW + 1);
  }

  @Test
  void noBatchIsRequestedWhileTheClientDoesNotRead() {
    call.isReady = false;
    sendEmpty();
    assertThat(call.asked).isEqualTo(1);
    call.isReady = true;
    call.onReady.run();
    assertThat(call.asked).isEqualTo(2);
  }

  @Test
  void streamEndsWhenAllThatWasSentBeforeTheHalfCloseIsAnswered() {
    replica.certain(false);
    replica.barriersPass(false);
    send(1);
    stream.onCompleted();
    assertThat(call.isCompleted).isFalse();
    replica.barriersPass(true);
    await().until(() -> call.isCompleted);
    assertThat(call.answers()).hasSize(1);
  }

  @Test
  void leaseWaitingForTheLogIsReportedUndecidedAfterATimeout() {
    long term = replica.lessor().term();
    for (long id = 1; id <= 3; id++) {
      replica.propose(new Command.Grant(id, 30_000), term, result -> {});
    }
    await().until(() -> replica.leases().size() == 3);
    replicas.cluster().commits(FakeCluster.Commits.HELD);
    replica.lessor().revoke(2, result -> {});
    await().until(() -> replica.lessor().renew(2, System.nanoTime()) == Lessor.WAITS_FOR_LOG);
    send(3);
    await().until(() -> call.answers().size() == 1);
    RenewBatchResponse answer = call.answers().get(0);
    assertThat(answer.getTtlMillis()).isEqualTo(30_000);
    assertThat(answer.getUndecidedList()).containsExactly(2L);
    assertThat(answer.getNotFoundList()).isEmpty();
    assertThat(router.waiting()).isZero();
    // The log's result arrives too late and is discarded.
    replicas.cluster().commits(FakeCluster.Commits.AT_ONCE);
    await().until(() -> replica.leases().get(2) == null);
    send(1);
    await().until(() -> call.answers().size() == 2);
    assertThat(call.answers().get(1).getNotFoundList()).isEmpty();
  }

  /** The call as the stream sees it. */
  private static final class Call extends FakeCall<RenewBatchResponse> {
    private final List<RenewBatchResponse> answers = new ArrayList<>();
    private int asked;
    private volatile boolean isReady = true;
    private volatile boolean isCompleted;
    private Runnable onReady = () -> {};

    synchronized int asked() {
      return asked;
    }

    synchronized List<RenewBatchResponse> answers() {
      return List.copyOf(answers);
    }

    @Override
    public synchronized void request(int count) {
      asked += count;
    }

    @Override
    public synchronized void onNext(RenewBatchResponse answer) {
      answers.add(answer);
    }

    @Override
    public void onCompleted() {
      isCompleted = true;
    }

    @Override
    public boolean isReady() {
      return isReady;
    }

    @Override
    public void setOnReadyHandler(Runnable handler) {
      onReady = handler;
    }
  }
}
