package io.leasehold.server.keys;

import com.google.protobuf.MessageLite;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.call.UnaryAnswer;
import io.leasehold.server.memory.AnswerShare;
import io.leasehold.server.memory.ReadTurn;

/** Describes a client's read to the queue in which it may have to wait for memory. Any thread. */
public record ReadCall(MessageLite request, UnaryAnswer<?> answer, AnswerShare share)
    implements ReadTurn.Call {
  @Override
  public long requestBytes() {
    return request.getSerializedSize();
  }

  @Override
  public boolean isGivenUp() {
    return answer.isGivenUp();
  }

  @Override
  public void refuse() {
    answer.fail(EtcdError.TOO_MANY_REQUESTS);
  }
}
