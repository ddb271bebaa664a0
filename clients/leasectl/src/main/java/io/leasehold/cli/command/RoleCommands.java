package io.leasehold.cli.command;

import com.google.protobuf.ByteString;
import io.leasehold.api.authpb.Permission;
import io.leasehold.api.etcdserverpb.AuthGrpc;
import io.leasehold.api.etcdserverpb.AuthRoleAddRequest;
import io.leasehold.api.etcdserverpb.AuthRoleDeleteRequest;
import io.leasehold.api.etcdserverpb.AuthRoleGetRequest;
import io.leasehold.api.etcdserverpb.AuthRoleGetResponse;
import io.leasehold.api.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.leasehold.api.etcdserverpb.AuthRoleListRequest;
import io.leasehold.api.etcdserverpb.AuthRoleListResponse;
import io.leasehold.api.etcdserverpb.AuthRoleRevokePermissionRequest;
import io.leasehold.cli.command.KeyRequests.Range;
import io.leasehold.cli.flag.Flag;
import io.leasehold.cli.flag.Flags;
import io.leasehold.cli.process.RawText;
import java.util.List;
import java.util.Locale;

/** Implements the {@code role} commands. */
final class RoleCommands {
  private static final Flag PREFIX = Flag.toggle("prefix", "all keys with the given prefix");
  private static final Flag FROM_KEY =
      Flag.toggle("from-key", "all keys greater than or equal to the given key");

  private RoleCommands() {}

  static List<CliCommand> all() {
    return List.of(
        CliCommand.of("role add", "<role name>", "Adds a role", RoleCommands::add),
        CliCommand.of("role delete", "<role name>", "Deletes a role", RoleCommands::delete),
        CliCommand.of(
            "role get",
            "<role name>",
            "Shows the permissions of a role",
            call -> show(call, name(call, "role get"))),
        CliCommand.of("role list", "", "Lists all roles", RoleCommands::list),
        CliCommand.of(
            "role grant-permission",
            "<role name> read|write|readwrite <key> [endkey]",
            "Grants a role access to keys",
            RoleCommands::grantPermission,
            PREFIX,
            FROM_KEY),
        CliCommand.of(
            "role revoke-permission",
            "<role name> <key> [endkey]",
            "Revokes a permission from a role",
            RoleCommands::revokePermission,
            PREFIX,
            FROM_KEY));
  }

  private static String name(Invocation call, String command) {
    return call.argument(command + " command requires role name as its argument");
  }

  private static void add(Invocation call) throws InterruptedException {
    String role = name(call, "role add");
    AuthRoleAddRequest request = AuthRoleAddRequest.newBuilder().setName(role).build();
    call.changeAndPrint(AuthGrpc.getRoleAddMethod(), request, "Role " + role + " created");
  }

  private static void delete(Invocation call) throws InterruptedException {
    String role = name(call, "role delete");
    AuthRoleDeleteRequest request = AuthRoleDeleteRequest.newBuilder().setRole(role).build();
    call.changeAndPrint(AuthGrpc.getRoleDeleteMethod(), request, "Role " + role + " deleted");
  }

  /** Prints the permissions of a role. */
  static void show(Invocation call, String role) throws InterruptedException {
    AuthRoleGetRequest request = AuthRoleGetRequest.newBuilder().setRole(role).build();
    AuthRoleGetResponse answer = call.ask(AuthGrpc.getRoleGetMethod(), request);
    StringBuilder text = new StringBuilder("Role " + role + "\nKV Read:\n");
    for (Permission permission : answer.getPermList()) {
      if (permission.getPermType() != Permission.Type.WRITE) {
        add(text, permission);
      }
    }
    text.append("KV Write:\n");
    for (Permission permission : answer.getPermList()) {
      if (permission.getPermType() != Permission.Type.READ) {
        add(text, permission);
      }
    }
    call.printResponse(answer, text.toString());
  }

  private static void add(StringBuilder text, Permission permission) {
    String key = permission.getKey().toStringUtf8();
    ByteString end = permission.getRangeEnd();
    if (end.isEmpty()) {
      text.append('\t').append(key).append('\n');
      return;
    }
    text.append("\t[").append(key);
    text.append(rangeEnd(end));
    if (Range.prefix(permission.getKey()).end().equals(end)) {
      text.append(" (prefix ").append(key).append(')');
    }
    text.append('\n');
  }

  private static void list(Invocation call) throws InterruptedException {
    call.arguments(0, 0, "role list command requires no arguments");
    AuthRoleListResponse answer =
        call.ask(AuthGrpc.getRoleListMethod(), AuthRoleListRequest.getDefaultInstance());
    StringBuilder text = new StringBuilder();
    answer.getRolesList().forEach(role -> text.append(role).append('\n'));
    call.printResponse(answer, text.toString());
  }

  private static void grantPermission(Invocation call) throws InterruptedException {
    List<String> arguments =
        call.arguments(
            3,
            4,
            "role grant command requires role name, permission type, and key [endkey] as its"
                + " argument");
    Permission.Type type =
        switch (arguments.get(1).toUpperCase(Locale.ROOT)) {
          case "READ" -> Permission.Type.READ;
          case "WRITE" -> Permission.Type.WRITE;
          case "READWRITE" -> Permission.Type.READWRITE;
          default ->
              throw CommandException.badArguments("invalid permission type: " + arguments.get(1));
        };
    Range range = range(call.flags(), arguments.subList(2, arguments.size()));
    AuthRoleGrantPermissionRequest request =
        AuthRoleGrantPermissionRequest.newBuilder()
            .setName(arguments.get(0))
            .setPerm(
                Permission.newBuilder()
                    .setPermType(type)
                    .setKey(range.from())
                    .setRangeEnd(range.end()))
            .build();
    call.changeAndPrint(
        AuthGrpc.getRoleGrantPermissionMethod(), request, "Role " + arguments.get(0) + " updated");
  }

  private static void revokePermission(Invocation call) throws InterruptedException {
    List<String> arguments =
        call.arguments(
            2,
            3,
            "role revoke-permission command requires role name and key [endkey] as its argument");
    Range range = range(call.flags(), arguments.subList(1, arguments.size()));
    AuthRoleRevokePermissionRequest request =
        AuthRoleRevokePermissionRequest.newBuilder()
            .setRole(arguments.get(0))
            .setKey(range.from())
            .setRangeEnd(range.end())
            .build();
    call.changeAndPrint(
        AuthGrpc.getRoleRevokePermissionMethod(),
        request,
        "Permission of "
            + named(arguments.get(1), range.end())
            + " is revoked from role "
            + arguments.get(0));
  }

  private static String named(String key, ByteString end) {
    return end.isEmpty() ? "key " + key : "range [" + key + rangeEnd(end);
  }

  private static String rangeEnd(ByteString end) {
    return end.equals(KeyRequests.NUL) ? ", <open ended>" : ", " + end.toStringUtf8() + ")";
  }

  /** An empty key means the smallest possible key, because no real key is empty. */
  private static Range range(Flags flags, List<String> keys) {
    boolean isPrefix = flags.isSet("prefix");
    boolean isFromKey = flags.isSet("from-key");
    if (isPrefix && isFromKey) {
      throw CommandException.badArguments("--from-key and --prefix flags are mutually exclusive");
    }
    ByteString key = RawText.bytes(keys.get(0));
    if (keys.size() == 2) {
      if (isPrefix || isFromKey) {
        throw CommandException.badArguments(
            "unexpected endkey argument with --" + (isPrefix ? "prefix" : "from-key") + " flag");
      }
      return new Range(key, RawText.bytes(keys.get(1)));
    }
    if (isPrefix) {
      return Range.prefix(key);
    }
    ByteString first = key.isEmpty() ? KeyRequests.NUL : key;
    return new Range(first, isFromKey ? KeyRequests.NUL : ByteString.EMPTY);
  }
}
