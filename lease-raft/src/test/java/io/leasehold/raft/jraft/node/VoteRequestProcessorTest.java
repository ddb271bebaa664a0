package io.leasehold.raft.jraft.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import org.junit.jupiter.api.Test;

class VoteRequestProcessorTest {
  /** It may be needed for a majority, if the leader failed just after it had got its vote. */
  @Test
  void memberWithoutALogGrantsAPreVote() {
    RequestVoteRequest preVote =
        RequestVoteRequest.newBuilder()
            .setGroupId(RaftSettings.GROUP)
            .setServerId("a:1")
            .setPeerId("b:1")
            .setTerm(5)
            .setLastLogIndex(9)
            .setLastLogTerm(4)
            .setPreVote(true)
            .build();

    assertThat(
            new VoteRequestProcessor(Runnable::run, ConfigurationEntry::new)
                .processRequest0(null, preVote, null))
        .isEqualTo(RequestVoteResponse.newBuilder().setTerm(4).setGranted(true).build());
  }
}
