package io.leasehold.cluster;

import io.grpc.Channel;
import io.leasehold.api.etcdserverpb.AuthEnableRequest;
import io.leasehold.api.etcdserverpb.AuthGrpc;
import io.leasehold.api.etcdserverpb.AuthUserAddRequest;
import io.leasehold.api.etcdserverpb.AuthUserGrantRoleRequest;
import io.leasehold.api.etcdserverpb.AuthenticateRequest;
import io.leasehold.harness.MemberProcess;
import java.util.List;

/** Adds users with passwords for the console's tests, and logs them in. */
final class ConsoleUsers {
  static final String ADMIN = "root";

  /** A second administrator, as which the holders act. */
  private static final String SERVICE = "orders";

  private static final String PASSWORD = "correct horse";

  private ConsoleUsers() {}

  /** Adds a user without permissions. */
  static void add(ConsoleClient client, String user) {
    client.call(
        AuthGrpc.getUserAddMethod(),
        AuthUserAddRequest.newBuilder().setName(user).setPassword(PASSWORD).build());
  }

  /** Adds the administrators, and enables authentication. */
  static void enable(MemberProcess member) {
    ConsoleClient client = new ConsoleClient(member.channel());
    for (String user : List.of(ADMIN, SERVICE)) {
      add(client, user);
      client.call(
          AuthGrpc.getUserGrantRoleMethod(),
          AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(ADMIN).build());
    }
    client.call(AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance());
  }

  /** Returns a client that is logged in as the holders' user. */
  static ConsoleClient service(Channel member) {
    ConsoleClient client = new ConsoleClient(member);
    AuthenticateRequest login =
        AuthenticateRequest.newBuilder().setName(SERVICE).setPassword(PASSWORD).build();
    return client.with("token", client.call(AuthGrpc.getAuthenticateMethod(), login).getToken());
  }

  /** Opens the console of a member, and logs in with the keyboard. */
  static void logIn(Browser browser, MemberProcess member, String user) {
    browser.reset();
    browser.open("http://" + member.endpoint());
    browser.await("document.activeElement.id === 'name'");
    browser.type(user);
    browser.press(Browser.Key.TAB);
    browser.type(PASSWORD);
    browser.press(Browser.Key.ENTER);
    browser.awaitText("#user", user);
  }
}
