package io.leasehold.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.leasehold.api.etcdserverpb.AuthGrpc;
import io.leasehold.api.etcdserverpb.ClusterGrpc;
import io.leasehold.api.etcdserverpb.DowngradeRequest;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.StatusRequest;
import io.leasehold.api.etcdserverpb.WatchGrpc;
import io.leasehold.api.v1.MembersGrpc;
import io.leasehold.api.v1.VersionRequest;
import io.leasehold.api.v3electionpb.ElectionGrpc;
import io.leasehold.api.v3lockpb.LockGrpc;
import io.leasehold.server.fake.TestCluster;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests that every etcd RPC is implemented, and that absent features respond as if disabled. */
final class WholeInterfaceTest {
  private static final List<ServiceDescriptor> SERVICES =
      List.of(
          KVGrpc.getServiceDescriptor(),
          WatchGrpc.getServiceDescriptor(),
          LeaseGrpc.getServiceDescriptor(),
          ClusterGrpc.getServiceDescriptor(),
          MaintenanceGrpc.getServiceDescriptor(),
          AuthGrpc.getServiceDescriptor(),
          LockGrpc.getServiceDescriptor(),
          ElectionGrpc.getServiceDescriptor());

  @AutoClose private final TestCluster cluster = TestCluster.start("n1");
  private final ManagedChannel channel = cluster.channel("n1");

  @Test
  void everyMethodIsServed() {
    for (ServiceDescriptor service : SERVICES) {
      for (MethodDescriptor<?, ?> method : service.getMethods()) {
        Status early = statusOfEmptyRequest(method);
        // grpc-java's text for an unimplemented service or method.
        assertThat(String.valueOf(early.getDescription()))
            .as(method.getFullMethodName())
            .doesNotContain("is unimplemented", "Method not found");
      }
    }
  }

  /** Returns how a call ended by the time at which a later one was answered, or OK. */
  private <Q, A> Status statusOfEmptyRequest(MethodDescriptor<Q, A> method) {
    AtomicReference<Status> end = new AtomicReference<>(Status.OK);
    ClientCall<Q, A> call = channel.newCall(method, CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onClose(Status status, Metadata trailers) {
            end.set(status);
          }
        },
        new Metadata());
    call.request(1);
    call.sendMessage(
        ((PrototypeMarshaller<Q>) method.getRequestMarshaller()).getMessagePrototype());
    call.halfClose();
    assertThat(
            MaintenanceGrpc.newBlockingStub(channel)
                .status(StatusRequest.getDefaultInstance())
                .hasHeader())
        .isTrue();
    call.cancel("seen enough", null);
    return end.get();
  }

  @Test
  void authCallsMatchEtcdWithAuthDisabled() {
    Map<String, String> answers = new LinkedHashMap<>();
    for (MethodDescriptor<?, ?> method : AuthGrpc.getServiceDescriptor().getMethods()) {
      answers.put(String.valueOf(method.getBareMethodName()), answerToEmptyRequest(method));
    }
    // What an etcd 3.5 answers in which nothing was set up.
    String noUser = "FAILED_PRECONDITION etcdserver: user name not found";
    String noRole = "FAILED_PRECONDITION etcdserver: role name not found";
    assertThat(answers)
        .containsEntry(
            "Authenticate", "FAILED_PRECONDITION etcdserver: authentication is not enabled")
        .containsEntry("AuthEnable", "FAILED_PRECONDITION etcdserver: root user does not exist")
        .containsEntry("AuthDisable", "OK")
        .containsEntry("AuthStatus", "OK")
        .containsEntry("UserAdd", "INVALID_ARGUMENT etcdserver: user name is empty")
        .containsEntry("UserGet", noUser)
        .containsEntry("UserList", "OK")
        .containsEntry("UserDelete", noUser)
        .containsEntry("UserChangePassword", noUser)
        .containsEntry("UserGrantRole", noUser)
        .containsEntry("UserRevokeRole", noUser)
        .containsEntry("RoleAdd", "INVALID_ARGUMENT etcdserver: role name is empty")
        .containsEntry("RoleGet", noRole)
        .containsEntry("RoleList", "OK")
        .containsEntry("RoleDelete", noRole)
        .containsEntry("RoleRevokePermission", noRole);
  }

  @Test
  void invalidMemberAndDowngradeRequestsAreRejected() {
    assertThat(answerToEmptyRequest(ClusterGrpc.getMemberRemoveMethod()))
        .isEqualTo("NOT_FOUND etcdserver: member not found");
    assertThat(answerToEmptyRequest(ClusterGrpc.getMemberAddMethod()))
        .isEqualTo("INVALID_ARGUMENT etcdserver: given member URLs are invalid");
    assertThat(
            answer(
                MaintenanceGrpc.getDowngradeMethod(),
                DowngradeRequest.newBuilder().setVersion("3.4").build()))
        .isEqualTo("INVALID_ARGUMENT etcdserver: invalid downgrade target version");
  }

  @Test
  void etcdVersionAndOwnVersionAreReportedSeparately() {
    assertThat(
            MaintenanceGrpc.newBlockingStub(channel)
                .status(StatusRequest.getDefaultInstance())
                .getVersion())
        .isEqualTo("3.5.30");
    assertThat(
            MembersGrpc.newBlockingStub(channel)
                .version(VersionRequest.getDefaultInstance())
                .getLeasehold())
        .matches("\\d+\\.\\d+\\.\\d+.*");
  }

  private <Q, A> String answerToEmptyRequest(MethodDescriptor<Q, A> method) {
    return answer(
        method, ((PrototypeMarshaller<Q>) method.getRequestMarshaller()).getMessagePrototype());
  }

  private <Q, A> String answer(MethodDescriptor<Q, A> method, Q request) {
    try {
      ClientCalls.blockingServerStreamingCall(channel, method, CallOptions.DEFAULT, request)
          .forEachRemaining(answer -> {});
      return Code.OK.name();
    } catch (StatusRuntimeException e) {
      return e.getStatus().getCode() + " " + e.getStatus().getDescription();
    }
  }
}
