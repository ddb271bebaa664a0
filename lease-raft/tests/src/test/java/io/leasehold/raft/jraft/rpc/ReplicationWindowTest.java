package io.leasehold.raft.jraft.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.option.RaftOptions;
import org.junit.jupiter.api.Test;

class ReplicationWindowTest {
  @Test
  void largestRequestInFlightDecidesHowManyMayFollow() {
    RaftOptions options = new RaftOptions();
    options.setMaxReplicatorInflightMsgs(16);
    ReplicationWindow window = new ReplicationWindow(options, 4 << 20);

    window.sent(128 << 10);
    assertThat(options.getMaxReplicatorInflightMsgs()).isEqualTo(16);
    window.sent(16 << 20);
    window.sent(1 << 20);
    assertThat(options.getMaxReplicatorInflightMsgs()).isEqualTo(2);
    window.ended(16 << 20);
    assertThat(options.getMaxReplicatorInflightMsgs()).isEqualTo(4);
    window.ended(1 << 20);
    assertThat(options.getMaxReplicatorInflightMsgs()).isEqualTo(16);
  }
}
