package io.leasehold.server.gateway;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;

/**
 * Describes a gRPC method that the JSON gateway exposes, with the types of its messages.
 *
 * @param request any instance of the request type
 * @param answer any instance of the response type
 */
record JsonMethod<Q, A>(
    MethodDescriptor<Q, A> descriptor,
    ServerCallHandler<Q, A> handler,
    Message request,
    Message answer) {

  static <Q, A> JsonMethod<Q, A> of(ServerMethodDefinition<Q, A> definition) {
    MethodDescriptor<Q, A> descriptor = definition.getMethodDescriptor();
    return new JsonMethod<>(
        descriptor,
        definition.getServerCallHandler(),
        prototype(descriptor.getRequestMarshaller()),
        prototype(descriptor.getResponseMarshaller()));
  }

  private static Message prototype(Marshaller<?> marshaller) {
    return (Message) ((PrototypeMarshaller<?>) marshaller).getMessagePrototype();
  }

  /** Returns whether a client may send several requests. */
  boolean takesStream() {
    return !descriptor.getType().clientSendsOneMessage();
  }

  /** Returns whether a client may get several answers. */
  boolean answersStream() {
    return !descriptor.getType().serverSendsOneMessage();
  }

  @SuppressWarnings("unchecked") // made from the prototype of the type
  Q asRequest(Message message) {
    return (Q) message;
  }
}
