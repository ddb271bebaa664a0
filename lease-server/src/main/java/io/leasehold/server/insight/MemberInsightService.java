package io.leasehold.server.insight;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.leasehold.raft.proto.v1.ContactsRequest;
import io.leasehold.raft.proto.v1.ContactsResponse;
import io.leasehold.raft.proto.v1.FactsRequest;
import io.leasehold.raft.proto.v1.FactsResponse;
import io.leasehold.raft.proto.v1.MemberEndingSoonRequest;
import io.leasehold.raft.proto.v1.MemberEndingSoonResponse;
import io.leasehold.raft.proto.v1.MemberInsightGrpc;
import io.leasehold.raft.proto.v1.RememberRequest;
import io.leasehold.raft.proto.v1.RememberResponse;
import io.leasehold.server.contact.LastRenewals;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Answers other members' queries about last renewals, expiring leases and status, and stores the
 * last renewals that they broadcast. It is created before the member, and rejects calls until
 * {@link #start}.
 */
public final class MemberInsightService extends MemberInsightGrpc.MemberInsightImplBase {
  private record Sources(LastRenewals renewals, MemberDiagnostics facts) {}

  private final Executor executor;
  private volatile @Nullable Sources sources;

  /**
   * @param executor runs the queries that scan all leases
   */
  public MemberInsightService(Executor executor) {
    this.executor = executor;
  }

  /** Starts serving calls. */
  public void start(LastRenewals renewals, MemberDiagnostics facts) {
    sources = new Sources(renewals, facts);
  }

  /** Without a handler, answering a member that cancelled would throw. */
  private static void expectCancellation(StreamObserver<?> observer) {
    ((ServerCallStreamObserver<?>) observer).setOnCancelHandler(() -> {});
  }

  @Override
  public void contacts(ContactsRequest request, StreamObserver<ContactsResponse> observer) {
    expectCancellation(observer);
    Sources known = sources;
    if (known == null) {
      refuse(observer, "the member is starting");
    } else {
      executor.execute(() -> answer(observer, LastRenewalQuery.answer(known.renewals(), request)));
    }
  }

  @Override
  public void remember(RememberRequest request, StreamObserver<RememberResponse> observer) {
    expectCancellation(observer);
    Sources known = sources;
    if (known == null) {
      refuse(observer, "the member is starting");
    } else {
      request
          .getContactsList()
          .forEach(contact -> known.renewals().remember(LastRenewalMessages.renewal(contact)));
      answer(observer, RememberResponse.getDefaultInstance());
    }
  }

  @Override
  public void endingSoon(
      MemberEndingSoonRequest request, StreamObserver<MemberEndingSoonResponse> observer) {
    expectCancellation(observer);
    executor.execute(
        () -> {
          Sources known = sources;
          if (known == null || known.facts().replica().lessor() == null) {
            refuse(observer, "not the leader");
            return;
          }
          answer(
              observer,
              ExpiringLeaseFinder.answer(
                  known.facts().replica().leases(),
                  known.facts().leaseClock().nanoTime(),
                  request));
        });
  }

  @Override
  public void facts(FactsRequest request, StreamObserver<FactsResponse> observer) {
    expectCancellation(observer);
    Sources known = sources;
    if (known == null) {
      refuse(observer, "the member is starting");
    } else {
      answer(observer, known.facts().now());
    }
  }

  private static <A> void answer(StreamObserver<A> observer, A response) {
    observer.onNext(response);
    observer.onCompleted();
  }

  private static void refuse(StreamObserver<?> observer, String why) {
    observer.onError(Status.UNAVAILABLE.withDescription(why).asRuntimeException());
  }
}
