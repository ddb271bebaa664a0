package io.leasehold.raft.jraft.rpc;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import java.util.concurrent.Executor;

/** Answers followers that ask for the read index, on the network thread: nothing here blocks. */
public final class ReadIndexProcessor implements RpcProcessor<ReadIndexRequest> {
  private final ReadIndexSource source;
  private final AppendListener appends;

  public ReadIndexProcessor(ReadIndexSource source, AppendListener appends) {
    this.source = source;
    this.appends = appends;
  }

  @Override
  public void handleRequest(RpcContext context, ReadIndexRequest request) {
    source.readIndex(index -> answer(context, request, index));
  }

  private void answer(RpcContext context, ReadIndexRequest request, long index) {
    boolean isKnown = index != ReadIndexSource.UNKNOWN;
    PeerId reader = new PeerId();
    if (isKnown && reader.parse(request.getServerId())) {
      appends.awaitsCommits(reader.getEndpoint());
    }
    context.sendResponse(
        ReadIndexResponse.newBuilder().setIndex(Math.max(0, index)).setSuccess(isKnown).build());
  }

  @Override
  public String interest() {
    return ReadIndexRequest.class.getName();
  }

  @Override
  public Executor executor() {
    return Runnable::run;
  }
}
