package io.leasehold.services;

import com.google.protobuf.StringValue;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;

/** Provides the application's own gRPC service and client, on the application's own Netty. */
final class Greeter implements AutoCloseable {
  private static final MethodDescriptor<StringValue, StringValue> GREET =
      MethodDescriptor.<StringValue, StringValue>newBuilder()
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName(MethodDescriptor.generateFullMethodName("services.Greeter", "Greet"))
          .setRequestMarshaller(ProtoUtils.marshaller(StringValue.getDefaultInstance()))
          .setResponseMarshaller(ProtoUtils.marshaller(StringValue.getDefaultInstance()))
          .build();

  private final Server server;
  private final ManagedChannel channel;

  private Greeter(Server server) {
    this.server = server;
    this.channel =
        NettyChannelBuilder.forAddress(loopback(server.getPort())).usePlaintext().build();
  }

  static Greeter start() throws IOException {
    ServerServiceDefinition service =
        ServerServiceDefinition.builder("services.Greeter")
            .addMethod(GREET, ServerCalls.asyncUnaryCall(Greeter::answer))
            .build();
    return new Greeter(
        NettyServerBuilder.forAddress(loopback(0)).addService(service).build().start());
  }

  private static InetSocketAddress loopback(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  private static void answer(StringValue name, StreamObserver<StringValue> answers) {
    answers.onNext(StringValue.of("hello " + name.getValue()));
    answers.onCompleted();
  }

  String greet(String name) {
    return ClientCalls.blockingUnaryCall(
            channel,
            GREET,
            CallOptions.DEFAULT.withDeadlineAfter(20, TimeUnit.SECONDS),
            StringValue.of(name))
        .getValue();
  }

  @Override
  public void close() {
    channel.shutdownNow();
    server.shutdownNow();
  }
}
