package io.leasehold.server.lock;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.leasehold.api.v3electionpb.CampaignRequest;
import io.leasehold.api.v3lockpb.LockRequest;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.server.call.OpenStreams;
import io.leasehold.server.call.ResponseHeaders;
import io.leasehold.server.fake.FakeCall;
import io.leasehold.server.fake.FakeCluster;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a client that cancels just as it becomes first in the queue leaves no key behind. */
class CancelledQueueEntryTest {
  private static final long LEASE = 7;
  private static final ByteString NAME = ByteString.copyFromUtf8("name");

  @AutoClose("shutdownNow")
  private final ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();

  private final FakeKeys keys = new FakeKeys();
  private final EtcdLockService locks;
  private final ElectionService elections;

  CancelledQueueEntryTest() {
    FakeCluster cluster = new FakeCluster(() -> 0, 1, "n1");
    cluster.elect("n1");
    ResponseHeaders headers =
        new ResponseHeaders(1, 1, cluster.replica("n1"), cluster.replica("n1"));
    OpenStreams streams = new OpenStreams(1, scheduler);
    locks = new EtcdLockService(caller -> keys, headers, streams);
    elections = new ElectionService(caller -> keys, headers, streams);
    keys.lease(LEASE);
  }

  @ParameterizedTest
  @ValueSource(strings = {"lock", "campaign"})
  void clientThatGetsItsAnswerKeepsTheEntry(String what) {
    Call<Object> call = new Call<>();
    begin(what, LEASE, call);
    keys.run();
    assertThat(call.answered).isTrue();
    assertThat(entries()).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"lock", "campaign"})
  void cancelBeforeEnqueueingLeavesNoEntry(String what) {
    Call<Object> call = new Call<>();
    begin(what, LEASE, call);
    call.giveUp();
    keys.run();
    assertThat(call.answered).isFalse();
    assertThat(entries()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"lock", "campaign"})
  void cancelDuringTheResponseLeavesNoEntry(String what) {
    Call<Object> call = new Call<>();
    call.givesUpAtTheAnswer = true;
    begin(what, LEASE, call);
    keys.run();
    assertThat(call.answered).isTrue();
    assertThat(entries()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"lock", "campaign"})
  void cancelDuringTheLeaseGrantLeavesNoEntry(String what) {
    Call<Object> call = new Call<>();
    begin(what, 0, call);
    call.giveUp();
    keys.run();
    assertThat(entries()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"lock", "campaign"})
  void cancelledCallDoesNotBlockTheNextWaiter(String what) {
    Call<Object> first = new Call<>();
    Call<Object> second = new Call<>();
    first.givesUpAtTheAnswer = true;
    begin(what, LEASE, first);
    keys.lease(LEASE + 1);
    begin(what, LEASE + 1, second);
    keys.run();
    assertThat(second.answered).isTrue();
    assertThat(entries()).isEqualTo(1);
  }

  @SuppressWarnings({"unchecked", "rawtypes"})
  private void begin(String what, long leaseId, Call<Object> call) {
    if (what.equals("lock")) {
      locks.lock(LockRequest.newBuilder().setName(NAME).setLease(leaseId).build(), (Call) call);
    } else {
      elections.campaign(
          CampaignRequest.newBuilder().setName(NAME).setLease(leaseId).build(), (Call) call);
    }
  }

  private long entries() {
    return keys.view().count(new KeyBounds(ByteArray.EMPTY, null), keys.view().revision());
  }

  /** A client's call: what it sent, and what it receives. */
  private static final class Call<T> extends FakeCall<T> {
    private @Nullable Runnable cancelHandler;
    private boolean cancelled;
    boolean answered;
    boolean givesUpAtTheAnswer;

    void giveUp() {
      cancelled = true;
      if (cancelHandler != null) {
        cancelHandler.run();
      }
    }

    @Override
    public void onNext(T answer) {
      answered = true;
      if (givesUpAtTheAnswer) {
        giveUp();
      }
    }

    @Override
    public void onError(Throwable failure) {}

    @Override
    public boolean isCancelled() {
      return cancelled;
    }

    @Override
    public void setOnCancelHandler(Runnable handler) {
      cancelHandler = handler;
    }
  }
}
