package io.leasehold.compat;

import io.etcd.jetcd.Client;
import io.leasehold.harness.MemberProcess;
import java.util.List;

/** Creates jetcd clients. */
final class JetcdClients {
  private JetcdClients() {}

  static Client of(List<MemberProcess> members) {
    return Client.builder()
        .endpoints(
            members.stream().map(member -> "http://" + member.endpoint()).toArray(String[]::new))
        .build();
  }
}
