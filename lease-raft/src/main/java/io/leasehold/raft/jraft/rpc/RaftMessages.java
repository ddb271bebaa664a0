package io.leasehold.raft.jraft.rpc;

import com.alipay.sofa.jraft.rpc.ProtobufMsgFactory;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Message;
import io.leasehold.raft.proto.v1.RaftFrame;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Parses the JRaft message in a frame. Any thread. */
final class RaftMessages {
  private static final String APPEND_ENTRIES = AppendEntriesRequest.getDescriptor().getFullName();

  private RaftMessages() {}

  /** Log entries share the frame's bytes, which JRaft's factory would copy twice. */
  static Message parse(RaftFrame frame) {
    if (!frame.getMessageType().equals(APPEND_ENTRIES)) {
      return ProtobufMsgFactory.newMessageByProtoClassName(
          frame.getMessageType(), frame.getBody().toByteArray());
    }
    CodedInputStream body = frame.getBody().newCodedInput();
    body.enableAliasing(true);
    try {
      return AppendEntriesRequest.parseFrom(body);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
