package io.leasehold.server.insight;

import io.grpc.Status;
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
import io.leasehold.raft.proto.v1.StateHashesRequest;
import io.leasehold.raft.proto.v1.StateHashesResponse;
import io.leasehold.server.call.UnaryAnswer;
import io.leasehold.server.contact.LastRenewals;
import io.leasehold.server.insight.doctor.MemberDiagnostics;
import io.leasehold.server.insight.holders.ExpiringLeaseFinder;
import io.leasehold.server.insight.holders.LastRenewalMessages;
import io.leasehold.server.insight.holders.LastRenewalQuery;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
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

  /** Serves a call, or refuses it while the member is starting. */
  private <A> void whenStarted(
      StreamObserver<A> observer, BiConsumer<Sources, UnaryAnswer<A>> serve) {
    UnaryAnswer<A> answer = new UnaryAnswer<>(observer);
    Sources known = sources;
    if (known == null) {
      answer.sendError(Status.UNAVAILABLE.withDescription("the member is starting"));
    } else {
      serve.accept(known, answer);
    }
  }

  @Override
  public void contacts(ContactsRequest request, StreamObserver<ContactsResponse> observer) {
    whenStarted(
        observer,
        (known, answer) ->
            executor.execute(
                () -> answer.send(LastRenewalQuery.answer(known.renewals(), request))));
  }

  @Override
  public void remember(RememberRequest request, StreamObserver<RememberResponse> observer) {
    whenStarted(
        observer,
        (known, answer) -> {
          request
              .getContactsList()
              .forEach(contact -> known.renewals().remember(LastRenewalMessages.renewal(contact)));
          answer.send(RememberResponse.getDefaultInstance());
        });
  }

  @Override
  public void endingSoon(
      MemberEndingSoonRequest request, StreamObserver<MemberEndingSoonResponse> observer) {
    UnaryAnswer<MemberEndingSoonResponse> answer = new UnaryAnswer<>(observer);
    executor.execute(
        () -> {
          Sources known = sources;
          if (known == null || known.facts().replica().log().lessor() == null) {
            answer.sendError(Status.UNAVAILABLE.withDescription("not the leader"));
            return;
          }
          answer.send(
              ExpiringLeaseFinder.answer(
                  known.facts().replica().state().leases(),
                  known.facts().leaseClock().nanoTime(),
                  request));
        });
  }

  @Override
  public void facts(FactsRequest request, StreamObserver<FactsResponse> observer) {
    whenStarted(observer, (known, answer) -> answer.send(known.facts().now()));
  }

  @Override
  public void stateHashes(
      StateHashesRequest request, StreamObserver<StateHashesResponse> observer) {
    whenStarted(observer, (known, answer) -> answer.send(known.facts().stateHashes()));
  }
}
