package io.leasehold.cli.command;

import io.leasehold.api.authpb.UserAddOptions;
import io.leasehold.api.etcdserverpb.AuthGrpc;
import io.leasehold.api.etcdserverpb.AuthUserAddRequest;
import io.leasehold.api.etcdserverpb.AuthUserChangePasswordRequest;
import io.leasehold.api.etcdserverpb.AuthUserDeleteRequest;
import io.leasehold.api.etcdserverpb.AuthUserGetRequest;
import io.leasehold.api.etcdserverpb.AuthUserGetResponse;
import io.leasehold.api.etcdserverpb.AuthUserGrantRoleRequest;
import io.leasehold.api.etcdserverpb.AuthUserListRequest;
import io.leasehold.api.etcdserverpb.AuthUserListResponse;
import io.leasehold.api.etcdserverpb.AuthUserRevokeRoleRequest;
import io.leasehold.cli.flag.Flag;
import java.util.List;

/** Implements the {@code user} commands. */
final class UserCommands {
  private static final Flag INTERACTIVE =
      new Flag(
          "interactive",
          ' ',
          Flag.Kind.SWITCH,
          "true",
          "prompt for the password; false reads it from standard input");

  private UserCommands() {}

  static List<CliCommand> all() {
    return List.of(
        CliCommand.of(
            "user add",
            "<user name or user:password>",
            "Adds a user",
            UserCommands::add,
            INTERACTIVE,
            Flag.text("new-user-password", "", "password for the new user, instead of prompting"),
            Flag.toggle(
                "no-password", "create the user without a password (certificate login only)")),
        CliCommand.of("user delete", "<user name>", "Deletes a user", UserCommands::delete),
        CliCommand.of(
            "user get",
            "<user name>",
            "Shows the roles of a user",
            UserCommands::get,
            Flag.toggle("detail", "also show the permissions of the roles")),
        CliCommand.of("user list", "", "Lists all users", UserCommands::list),
        CliCommand.of(
            "user passwd",
            "<user name>",
            "Changes a user's password and invalidates its tokens",
            UserCommands::changePassword,
            INTERACTIVE),
        CliCommand.of(
            "user grant-role",
            "<user name> <role name>",
            "Grants a role to a user",
            UserCommands::grantRole),
        CliCommand.of(
            "user revoke-role",
            "<user name> <role name>",
            "Revokes a role from a user",
            UserCommands::revokeRole));
  }

  private static String name(Invocation call, String command) {
    return call.argument(command + " command requires user name as its argument");
  }

  private static void add(Invocation call) throws InterruptedException {
    String argument = name(call, "user add");
    int colon = argument.indexOf(':');
    String user = colon < 0 ? argument : argument.substring(0, colon);
    if (user.isEmpty()) {
      throw CommandException.badArguments("empty user name is not allowed");
    }
    boolean hasPassword = !call.flags().isSet("no-password");
    String password = "";
    if (hasPassword) {
      String given = call.flags().text("new-user-password");
      password = colon >= 0 ? argument.substring(colon + 1) : given;
      password = password.isEmpty() ? newPassword(call, user) : password;
    }
    AuthUserAddRequest request =
        AuthUserAddRequest.newBuilder()
            .setName(user)
            .setPassword(password)
            .setOptions(UserAddOptions.newBuilder().setNoPassword(!hasPassword))
            .build();
    call.changeAndPrint(AuthGrpc.getUserAddMethod(), request, "User " + user + " created");
  }

  private static String newPassword(Invocation call, String user) {
    return call.flags().isSet("interactive")
        ? PasswordPrompt.forNew(call.terminal(), user)
        : PasswordPrompt.line(call.terminal());
  }

  private static void delete(Invocation call) throws InterruptedException {
    String user = name(call, "user delete");
    AuthUserDeleteRequest request = AuthUserDeleteRequest.newBuilder().setName(user).build();
    call.changeAndPrint(AuthGrpc.getUserDeleteMethod(), request, "User " + user + " deleted");
  }

  private static void get(Invocation call) throws InterruptedException {
    String user = name(call, "user get");
    AuthUserGetResponse answer =
        call.ask(
            AuthGrpc.getUserGetMethod(), AuthUserGetRequest.newBuilder().setName(user).build());
    if (!call.flags().isSet("detail")) {
      StringBuilder text = new StringBuilder("User: " + user + "\nRoles:");
      answer.getRolesList().forEach(role -> text.append(' ').append(role));
      call.printResponse(answer, text.append('\n').toString());
      return;
    }
    call.print("User: " + user + "\n");
    for (String role : answer.getRolesList()) {
      call.print("\n");
      RoleCommands.show(call, role);
    }
  }

  private static void list(Invocation call) throws InterruptedException {
    call.arguments(0, 0, "user list command requires no arguments");
    AuthUserListResponse answer =
        call.ask(AuthGrpc.getUserListMethod(), AuthUserListRequest.getDefaultInstance());
    StringBuilder text = new StringBuilder();
    answer.getUsersList().forEach(user -> text.append(user).append('\n'));
    call.printResponse(answer, text.toString());
  }

  private static void changePassword(Invocation call) throws InterruptedException {
    String user = name(call, "user passwd");
    AuthUserChangePasswordRequest request =
        AuthUserChangePasswordRequest.newBuilder()
            .setName(user)
            .setPassword(newPassword(call, user))
            .build();
    call.changeAndPrint(AuthGrpc.getUserChangePasswordMethod(), request, "Password updated");
  }

  private static void grantRole(Invocation call) throws InterruptedException {
    List<String> names =
        call.arguments(2, 2, "user grant command requires user name and role name as its argument");
    AuthUserGrantRoleRequest request =
        AuthUserGrantRoleRequest.newBuilder().setUser(names.get(0)).setRole(names.get(1)).build();
    call.changeAndPrint(
        AuthGrpc.getUserGrantRoleMethod(),
        request,
        "Role %s is granted to user %s".formatted(names.get(1), names.get(0)));
  }

  private static void revokeRole(Invocation call) throws InterruptedException {
    List<String> names =
        call.arguments(2, 2, "user revoke-role requires user name and role name as its argument");
    AuthUserRevokeRoleRequest request =
        AuthUserRevokeRoleRequest.newBuilder().setName(names.get(0)).setRole(names.get(1)).build();
    call.changeAndPrint(
        AuthGrpc.getUserRevokeRoleMethod(),
        request,
        "Role %s is revoked from user %s".formatted(names.get(1), names.get(0)));
  }
}
