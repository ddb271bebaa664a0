package io.leasehold.raft.cluster;

import static io.leasehold.raft.cluster.LocalCluster.resultOf;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.leasehold.raft.proto.v1.RaftFrame;
import io.leasehold.raft.proto.v1.RaftLinkGrpc;
import java.util.concurrent.CompletableFuture;

/** Finds out whether a member accepts a link. */
public final class LinkProbe {
  public static final String ACCEPTED = "accepted";

  private LinkProbe() {}

  /** Opens a link, returns {@link #ACCEPTED} or why the member refuses it, and ends the link. */
  public static String open(ManagedChannel channel) {
    CompletableFuture<String> answer = new CompletableFuture<>();
    StreamObserver<RaftFrame> link =
        RaftLinkGrpc.newStub(channel)
            .withWaitForReady()
            .exchange(
                new StreamObserver<>() {
                  @Override
                  public void onNext(RaftFrame frame) {
                    answer.complete(ACCEPTED);
                  }

                  @Override
                  public void onError(Throwable error) {
                    answer.complete(String.valueOf(Status.fromThrowable(error).getDescription()));
                  }

                  @Override
                  public void onCompleted() {
                    answer.complete("ended");
                  }
                });
    String accepted = resultOf(answer);
    if (accepted.equals(ACCEPTED)) {
      link.onCompleted();
    }
    return accepted;
  }
}
