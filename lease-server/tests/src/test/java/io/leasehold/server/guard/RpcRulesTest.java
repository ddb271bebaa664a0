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
import io.leasehold.server.fake.ClientStream;
import io.leasehold.server.fake.TestCluster;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that every RPC has an authorization rule. */
final class RpcRulesTest {
  @Test
  void everyCallThatAMemberServesHasARule() throws Exception {
    RpcRules rules = new RpcRules();
    try (TestCluster cluster = TestCluster.start("n1")) {
      ServerReflectionGrpc.ServerReflectionStub reflection =
          ServerReflectionGrpc.newStub(cluster.channel("n1"));
      List<String> calls = new ArrayList<>();
      ServerReflectionResponse services =
          ClientStream.askOnce(
              reflection::serverReflectionInfo,
              ServerReflectionRequest.newBuilder().setListServices("").build());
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
        ClientStream.askOnce(
            reflection::serverReflectionInfo,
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
}
