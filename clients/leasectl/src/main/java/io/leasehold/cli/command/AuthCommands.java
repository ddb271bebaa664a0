package io.leasehold.cli.command;

import com.google.protobuf.ByteString;
import io.leasehold.api.etcdserverpb.AuthDisableRequest;
import io.leasehold.api.etcdserverpb.AuthEnableRequest;
import io.leasehold.api.etcdserverpb.AuthGrpc;
import io.leasehold.api.etcdserverpb.AuthStatusRequest;
import io.leasehold.api.etcdserverpb.AuthStatusResponse;
import io.leasehold.api.etcdserverpb.AuthUserGrantRoleRequest;
import io.leasehold.api.v1.Limit;
import io.leasehold.api.v1.ReportOnlyRequest;
import io.leasehold.api.v1.RightsGrpc;
import io.leasehold.api.v1.RightsStatusRequest;
import io.leasehold.api.v1.RightsStatusResponse;
import io.leasehold.api.v1.SetLimitRequest;
import io.leasehold.cli.flag.Flag;
import io.leasehold.cli.wire.WireException;
import java.util.List;
import java.util.Locale;

/**
 * Implements the {@code auth} and {@code limit} commands, which configure permission checks and
 * usage limits.
 */
final class AuthCommands {
  private static final String NO_ROOT_ROLE = "etcdserver: root user does not have root role";

  private AuthCommands() {}

  static List<CliCommand> all() {
    return List.of(
        CliCommand.of(
            "auth enable",
            "",
            "Enables authentication; unauthorized requests are rejected",
            AuthCommands::enable,
            Flag.toggle(
                "report-only",
                "do not reject requests yet; only log those that would be rejected")),
        CliCommand.of("auth disable", "", "Disables authentication", AuthCommands::disable),
        CliCommand.of(
            "auth status", "", "Shows whether authentication is enabled", AuthCommands::status),
        CliCommand.of(
            "limit set",
            "user-leases|user-watchers|user-requests|prefix-keys <user or prefix> <number>",
            "Sets a limit for a user or a prefix; an empty user name (\"\") sets the default for all users",
            AuthCommands::setLimit),
        CliCommand.of(
            "limit remove",
            "user-leases|user-watchers|user-requests|prefix-keys <user or prefix>",
            "Removes a limit",
            AuthCommands::removeLimit),
        CliCommand.of("limit list", "", "Lists the limits", AuthCommands::listLimits));
  }

  private static void enable(Invocation call) throws InterruptedException {
    call.arguments(0, 0, "auth enable command does not accept any arguments");
    if (call.flags().isSet("report-only")) {
      call.change(RightsGrpc.getReportOnlyMethod(), ReportOnlyRequest.getDefaultInstance());
      call.print(
          "Authentication is in report-only mode: members log the requests that they would refuse\n");
      return;
    }
    try {
      enableNow(call);
    } catch (WireException e) {
      if (!NO_ROOT_ROLE.equals(e.getMessage())) {
        throw e;
      }
      call.change(
          AuthGrpc.getUserGrantRoleMethod(),
          AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
      enableNow(call);
    }
    call.print("Authentication Enabled\n");
  }

  private static void enableNow(Invocation call) throws InterruptedException {
    call.change(AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance());
  }

  private static void disable(Invocation call) throws InterruptedException {
    call.arguments(0, 0, "auth disable command does not accept any arguments");
    call.change(AuthGrpc.getAuthDisableMethod(), AuthDisableRequest.getDefaultInstance());
    call.print("Authentication Disabled\n");
  }

  private static void status(Invocation call) throws InterruptedException {
    call.arguments(0, 0, "auth status command does not accept any arguments");
    AuthStatusResponse answer =
        call.ask(AuthGrpc.getAuthStatusMethod(), AuthStatusRequest.getDefaultInstance());
    call.printResponse(
        answer,
        "Authentication Status: %s\nAuthRevision: %s\n"
            .formatted(answer.getEnabled(), Long.toUnsignedString(answer.getAuthRevision())));
  }

  // ---------------------------------------------------------------- limits

  private static void setLimit(Invocation call) throws InterruptedException {
    List<String> arguments =
        call.arguments(3, 3, "limit set command needs a kind, a user or prefix, and a number");
    long most = Numbers.decimal(arguments.get(2), "limit", ExitCode.BAD_ARGUMENTS);
    Limit limit = limit(arguments).toBuilder().setMost(most).build();
    call.change(
        RightsGrpc.getSetLimitMethod(), SetLimitRequest.newBuilder().setLimit(limit).build());
    call.print("Limit set\n");
    if (rights(call).getMode() != RightsStatusResponse.Mode.ON) {
      call.note("Note: limits take effect only after leasectl auth enable");
    }
  }

  private static RightsStatusResponse rights(Invocation call) throws InterruptedException {
    return call.ask(RightsGrpc.getStatusMethod(), RightsStatusRequest.getDefaultInstance());
  }

  private static void removeLimit(Invocation call) throws InterruptedException {
    List<String> arguments =
        call.arguments(2, 2, "limit remove command needs a kind and a user or prefix");
    Limit limit = limit(arguments);
    boolean isSet =
        rights(call).getLimitsList().stream()
            .anyMatch(one -> one.toBuilder().clearMost().build().equals(limit));
    // The member's list may lack a limit that has just been set.
    call.change(
        RightsGrpc.getSetLimitMethod(),
        SetLimitRequest.newBuilder().setLimit(limit).setRemove(true).build());
    call.print(
        isSet
            ? "Limit removed\n"
            : "No %s limit was set for \"%s\", so nothing was removed\n"
                .formatted(arguments.get(0), arguments.get(1)));
  }

  private static Limit limit(List<String> arguments) {
    Limit.Kind kind =
        switch (arguments.get(0).toLowerCase(Locale.ROOT)) {
          case "user-leases" -> Limit.Kind.USER_LEASES;
          case "user-watchers" -> Limit.Kind.USER_WATCHERS;
          case "user-requests" -> Limit.Kind.USER_REQUESTS;
          case "prefix-keys" -> Limit.Kind.PREFIX_KEYS;
          default ->
              throw CommandException.badArguments(
                  "unknown kind of limit \""
                      + arguments.get(0)
                      + "\": expected user-leases, user-watchers, user-requests or prefix-keys");
        };
    return Limit.newBuilder()
        .setKind(kind)
        .setSubject(ByteString.copyFromUtf8(arguments.get(1)))
        .build();
  }

  private static void listLimits(Invocation call) throws InterruptedException {
    call.arguments(0, 0, "limit list command takes no arguments");
    RightsStatusResponse answer = rights(call);
    StringBuilder text = new StringBuilder();
    for (Limit limit : answer.getLimitsList()) {
      text.append(limit.getKind().name().toLowerCase(Locale.ROOT).replace('_', '-'))
          .append(" \"")
          .append(limit.getSubject().toStringUtf8())
          .append("\" ")
          .append(limit.getMost())
          .append('\n');
    }
    call.printResponse(answer, text.toString());
  }
}
