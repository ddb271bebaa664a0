package io.leasehold.raft.net;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.StatusRuntimeException;
import io.leasehold.raft.proto.v1.MembershipGrpc;
import io.leasehold.raft.proto.v1.RegisterRequest;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class UnknownMemberChannelTest {
  /** The callers try again, as with a member that is down. */
  @Test
  void callsFailAsThoseToAMemberThatIsDown() {
    UnknownMemberChannel channel = new UnknownMemberChannel("n9");
    assertThatThrownBy(
            () ->
                MembershipGrpc.newBlockingStub(channel)
                    .register(RegisterRequest.getDefaultInstance()))
        .isInstanceOf(StatusRuntimeException.class)
        .hasMessage("UNAVAILABLE: unknown member n9");
    assertThatThrownBy(
            () ->
                MembershipGrpc.newFutureStub(channel)
                    .register(RegisterRequest.getDefaultInstance())
                    .get(20, TimeUnit.SECONDS))
        .hasMessageContaining("unknown member n9");
  }
}
