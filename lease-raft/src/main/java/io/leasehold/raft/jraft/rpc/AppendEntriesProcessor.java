package io.leasehold.raft.jraft.rpc;

import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.impl.core.NodeRequestProcessor;
import com.google.protobuf.Message;
import java.util.concurrent.Executor;

/**
 * Passes incoming AppendEntries requests and heartbeats to the Raft node, and sends each response
 * as soon as it is ready.
 *
 * <p>JRaft's own processor orders responses by sequence numbers kept per pair of members. A
 * response still pending when the stream breaks then blocks those on the next stream. JRaft's
 * replicators reorder responses themselves, so that ordering is unnecessary. The stream keeps
 * requests in order.
 */
final class AppendEntriesProcessor extends NodeRequestProcessor<AppendEntriesRequest> {
  AppendEntriesProcessor(Executor executor) {
    super(executor, AppendEntriesResponse.getDefaultInstance());
  }

  @Override
  protected Message processRequest0(
      RaftServerService node, AppendEntriesRequest request, RpcRequestClosure done) {
    return node.handleAppendEntriesRequest(request, done);
  }

  @Override
  protected String getPeerId(AppendEntriesRequest request) {
    return request.getPeerId();
  }

  @Override
  protected String getGroupId(AppendEntriesRequest request) {
    return request.getGroupId();
  }

  @Override
  public String interest() {
    return AppendEntriesRequest.class.getName();
  }
}
