package io.leasehold.raft.jraft.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import io.leasehold.raft.ReplicaMaintenance.LogPosition;
import io.leasehold.raft.jraft.rpc.PreVoteTieBreaker;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VoteRequestProcessorTest {
  /** It may be needed for a majority, if the leader failed just after it had got its vote. */
  @ParameterizedTest
  @CsvSource({"9, true", "10, false"})
  void replacementWithoutALogGrantsAPreVoteIfTheCandidateHasItsRecord(
      long recordIndex, boolean isGranted) {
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
            new VoteRequestProcessor(
                    Runnable::run,
                    ConfigurationEntry::new,
                    last -> !last.isBefore(new LogPosition(4, recordIndex)),
                    new PreVoteTieBreaker(() -> 0, 1000))
                .processRequest0(null, preVote, null))
        .isEqualTo(RequestVoteResponse.newBuilder().setTerm(4).setGranted(isGranted).build());
  }
}
