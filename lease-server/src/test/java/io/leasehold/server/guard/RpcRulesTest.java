package io.leasehold.server.guard;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.MethodDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.reflection.v1.ServiceResponse;
import io.grpc.stub.StreamObserver;
import io.leasehold.server.fake.TestCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that every RPC has an authorization rule. */
@Timeout(60)
final class RpcRulesTest {
  @Test
  void everyCallThatAMemberServesHasARule() throws Exception {
    RpcRules rules = new RpcRules();
    try (TestCluster cluster = TestCluster.start("n1")) {
      ServerReflectionGrpc.ServerReflectionStub reflection =
          ServerReflectionGrpc.newStub(cluster.channel("n1"));
      List<String> calls = new ArrayList<>();
      ServerReflectionResponse services =
          ask(reflection, ServerReflectionRequest.newBuilder().setListServices("").build());
      for (ServiceResponse service : services.getListServicesResponse().getServiceList()) {
        calls.addAll(calls(reflection, service.getName()));
      }
      assertThat(calls).contains("etcdserverpb.KV/Range", "leasehold.v1.Renewals/RenewBatch");
      assertThat(calls).allMatch(call -> rules.named(call) != null);
    }
  }

  private static List<String> calls(
      ServerReflectionGrpc.ServerReflectionStub reflection, String service) throws Exception {
    ServerReflectionResponse files =
        ask(
            reflection,
            ServerReflectionRequest.newBuilder().setFileContainingSymbol(service).build());
    List<String> calls = new ArrayList<>();
    for (ByteString encoded : files.getFileDescriptorResponse().getFileDescriptorProtoList()) {
      FileDescriptorProto file = FileDescriptorProto.parseFrom(encoded);
      for (ServiceDescriptorProto candidate : file.getServiceList()) {
        if (service.equals(file.getPackage() + "." + candidate.getName())) {
          for (MethodDescriptorProto method : candidate.getMethodList()) {
            calls.add(service + "/" + method.getName());
          }
        }
      }
    }
    assertThat(calls).as(service).isNotEmpty();
    return calls;
  }

  private static ServerReflectionResponse ask(
      ServerReflectionGrpc.ServerReflectionStub reflection, ServerReflectionRequest request)
      throws Exception {
    CompletableFuture<ServerReflectionResponse> answer = new CompletableFuture<>();
    StreamObserver<ServerReflectionRequest> requests =
        reflection.serverReflectionInfo(
            new StreamObserver<>() {
              @Override
              public void onNext(ServerReflectionResponse response) {
                answer.complete(response);
              }

              @Override
              public void onError(Throwable cause) {
                answer.completeExceptionally(cause);
              }

              @Override
              public void onCompleted() {
                // The answer has come.
              }
            });
    requests.onNext(request);
    ServerReflectionResponse response = answer.get(20, TimeUnit.SECONDS);
    requests.onCompleted();
    return response;
  }
}
