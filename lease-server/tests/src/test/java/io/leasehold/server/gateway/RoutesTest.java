package io.leasehold.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.leasehold.api.etcdserverpb.AuthGrpc;
import io.leasehold.api.etcdserverpb.ClusterGrpc;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.WatchGrpc;
import io.leasehold.api.v1.InsightGrpc;
import io.leasehold.api.v1.LeadershipGrpc;
import io.leasehold.api.v1.LocksGrpc;
import io.leasehold.api.v1.RenewalsGrpc;
import io.leasehold.api.v3electionpb.ElectionGrpc;
import io.leasehold.api.v3lockpb.LockGrpc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

final class RoutesTest {
  private static final List<ServiceDescriptor> SERVICES =
      List.of(
          KVGrpc.getServiceDescriptor(),
          WatchGrpc.getServiceDescriptor(),
          LeaseGrpc.getServiceDescriptor(),
          ClusterGrpc.getServiceDescriptor(),
          MaintenanceGrpc.getServiceDescriptor(),
          AuthGrpc.getServiceDescriptor(),
          LockGrpc.getServiceDescriptor(),
          ElectionGrpc.getServiceDescriptor(),
          InsightGrpc.getServiceDescriptor(),
          LeadershipGrpc.getServiceDescriptor(),
          LocksGrpc.getServiceDescriptor(),
          RenewalsGrpc.getServiceDescriptor());

  @Test
  void eachMethodOfTheseServicesHasARoute() {
    Set<String> methods = new TreeSet<>();
    for (ServiceDescriptor service : SERVICES) {
      service.getMethods().stream().map(MethodDescriptor::getFullMethodName).forEach(methods::add);
    }
    // etcd has no route for it either.
    methods.remove(KVGrpc.getRangeStreamMethod().getFullMethodName());
    // It needs full duplex; Follow stands in for it.
    methods.remove(LocksGrpc.getExchangeMethod().getFullMethodName());
    assertThat(new TreeSet<>(Routes.read().values())).isEqualTo(methods);
  }

  @Test
  void documentationListsEachRoute() throws Exception {
    assertThat(Files.readString(Path.of("../../docs/use/gateway.md")))
        .contains(Routes.read().keySet().stream().map(path -> "`" + path + "`").toList());
  }

  @Test
  void pathsMatchEtcd() {
    Map<String, String> routes = Routes.read();
    assertThat(routes)
        .containsEntry("/v3/kv/deleterange", "etcdserverpb.KV/DeleteRange")
        .containsEntry("/v3/watch", "etcdserverpb.Watch/Watch")
        .containsEntry("/v3/lease/revoke", "etcdserverpb.Lease/LeaseRevoke")
        .containsEntry("/v3/kv/lease/revoke", "etcdserverpb.Lease/LeaseRevoke")
        .containsEntry("/v3/maintenance/transfer-leadership", "etcdserverpb.Maintenance/MoveLeader")
        .containsEntry("/v3/auth/user/changepw", "etcdserverpb.Auth/UserChangePassword")
        .containsEntry("/v3/lock/unlock", "v3lockpb.Lock/Unlock")
        .containsEntry("/v3/election/observe", "v3electionpb.Election/Observe");
    assertThat(routes).containsEntry("/leasehold/v1/why", "leasehold.v1.Insight/Why");
    assertThat(routes)
        .allSatisfy(
            (path, method) ->
                assertThat(path)
                    .startsWith(method.startsWith("leasehold.") ? "/leasehold/v1/" : "/v3/"));
  }
}
