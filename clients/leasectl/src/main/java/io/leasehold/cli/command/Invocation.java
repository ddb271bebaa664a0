package io.leasehold.cli.command;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.leasehold.cli.flag.Flags;
import io.leasehold.cli.output.JsonPrinter;
import io.leasehold.cli.output.Printer;
import io.leasehold.cli.output.SimplePrinter;
import io.leasehold.cli.output.TablePrinter;
import io.leasehold.cli.time.Clocks;
import io.leasehold.cli.wire.ClientWarnings;
import io.leasehold.cli.wire.EndpointList;
import io.leasehold.cli.wire.FailoverClient;
import io.leasehold.cli.wire.StartingMembers;
import io.leasehold.cli.wire.Tls;
import io.leasehold.cli.wire.WireException;
import io.leasehold.cli.wire.WireSettings;
import io.leasehold.cli.wire.WireSettings.Login;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseholdException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Holds the arguments and resources of one command run. One thread, except for printing. */
public final class Invocation implements AutoCloseable {
  private final Flags flags;
  private final Map<String, String> environment;
  private final Terminal terminal;
  private final Clocks clocks;
  private @Nullable FailoverClient wire;
  private @Nullable Login login;

  public Invocation(
      Flags flags, Map<String, String> environment, Terminal terminal, Clocks clocks) {
    this.flags = flags;
    this.environment = environment;
    this.terminal = terminal;
    this.clocks = clocks;
  }

  Flags flags() {
    return flags;
  }

  Map<String, String> environment() {
    return environment;
  }

  NamespaceGuard namespace() {
    return NamespaceGuard.of(environment);
  }

  Terminal terminal() {
    return terminal;
  }

  Clocks clocks() {
    return clocks;
  }

  /** Returns the arguments, which must be so many. */
  List<String> arguments(int least, int most, String complaint) {
    List<String> arguments = flags.arguments();
    if (arguments.size() < least || arguments.size() > most) {
      throw CommandException.badArguments(complaint);
    }
    return arguments;
  }

  /** Returns the only argument. */
  String argument(String complaint) {
    return arguments(1, 1, complaint).get(0);
  }

  /** Returns the name of the requested output format. */
  public String format() {
    return flags.text("write-out").toLowerCase(Locale.ROOT);
  }

  /** Returns the printer for the requested output format. */
  Printer printer() {
    boolean isValueOnly = flags.has("print-value-only") && flags.isSet("print-value-only");
    return switch (format()) {
      case "json" -> new JsonPrinter();
      case "table" -> new TablePrinter();
      default -> new SimplePrinter(flags.isSet("hex"), isValueOnly);
    };
  }

  /** Prints and flushes, so that the reader of a pipe need not wait for the next response. */
  synchronized void print(ByteString bytes) {
    try {
      bytes.writeTo(terminal.out());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    terminal.out().flush();
  }

  void print(String text) {
    print(ByteString.copyFromUtf8(text));
  }

  /** Prints a line to standard error, where it does not disturb a script that reads the output. */
  void note(String line) {
    terminal.err().println(line);
  }

  /** Returns the client that sends requests to the members. */
  FailoverClient wire() {
    if (wire == null) {
      wire = new FailoverClient(settings());
    }
    return wire;
  }

  <Q, A> A ask(MethodDescriptor<Q, A> method, Q request) throws InterruptedException {
    return wire().call(method, request, FailoverClient.Repeat.SAFE);
  }

  <Q, A> A change(MethodDescriptor<Q, A> method, Q request) throws InterruptedException {
    return wire().call(method, request, FailoverClient.Repeat.NEVER);
  }

  /** Sends a request that etcd lacks, and names that cause if it fails there. */
  <Q, A> A sendToLeasehold(MethodDescriptor<Q, A> method, Q request, FailoverClient.Repeat repeat)
      throws InterruptedException {
    try {
      return wire().call(method, request, repeat);
    } catch (WireException e) {
      // The words of gRPC for Go.
      if (e.code() == Status.Code.UNIMPLEMENTED
          && String.valueOf(e.getMessage()).startsWith("unknown service")) {
        throw CommandException.failed("this command needs Leasehold, but the server is etcd");
      }
      throw e;
    }
  }

  /** Sends a change, and prints the response as JSON or else the given line. */
  <Q, A extends Message> void changeAndPrint(MethodDescriptor<Q, A> method, Q request, String line)
      throws InterruptedException {
    printResponse(change(method, request), line + "\n");
  }

  /** Prints a response as JSON, or else the given text. */
  void printResponse(Message response, String simple) {
    print(printer().response(response, simple));
  }

  /** Runs a command, and adds to the failure of a request what the user can do about it. */
  public int run(CliCommand command) throws InterruptedException {
    namespace().check(command.name(), flags);
    try {
      return command.action().run(this);
    } catch (WireException | LeaseholdException e) {
      String text = String.valueOf(e.getMessage());
      if (text.endsWith("request is too large") && Set.of("get", "txn").contains(command.name())) {
        throw CommandException.failed(
            text
                + "; for a read, ask for fewer keys with --limit, or read them unsorted and outside a transaction. The member's log names the limit");
      }
      throw CommandException.failed(explain(e));
    }
  }

  /** Returns the text of a request's failure, with what a member that is starting waits for. */
  String explain(RuntimeException failure) {
    WireSettings settings = settings();
    return StartingMembers.explain(
        String.valueOf(failure.getMessage()), settings.endpoints(), settings.tls());
  }

  /** Returns how members are reached. */
  WireSettings settings() {
    try {
      List<String> endpoints = EndpointList.parse(flags.text("endpoints"));
      return new WireSettings(
          endpoints,
          tls(endpoints),
          flags.duration("dial-timeout"),
          flags.duration("command-timeout"),
          login());
    } catch (IllegalArgumentException e) {
      throw CommandException.badArguments(String.valueOf(e.getMessage()));
    }
  }

  /** Returns the user's credentials. Prompts once for the password if it was not given. */
  private @Nullable Login login() {
    String user = flags.text("user");
    if (user.isEmpty()) {
      return null;
    }
    if (login == null) {
      int colon = user.indexOf(':');
      String password = flags.text("password");
      String file = flags.text("password-file");
      if (!file.isEmpty() && !password.isEmpty()) {
        throw new IllegalArgumentException("give either --password or --password-file");
      } else if (!file.isEmpty() && colon >= 0) {
        throw new IllegalArgumentException(
            "with --password-file, give only the name in --user, without a colon and a password");
      } else if (!file.isEmpty()) {
        login = new Login(user, "", Path.of(file));
      } else if (!password.isEmpty()) {
        login = new Login(user, password);
      } else if (colon >= 0) {
        login = new Login(user.substring(0, colon), user.substring(colon + 1));
      } else {
        login = new Login(user, PasswordPrompt.forLogin(terminal));
      }
    }
    return login;
  }

  private @Nullable SSLContext tls(List<String> endpoints) {
    String ca = flags.text("cacert");
    String cert = flags.text("cert");
    String key = flags.text("key");
    boolean trustsAnybody = flags.isSet("insecure-skip-tls-verify");
    boolean isWanted =
        !ca.isEmpty()
            || !cert.isEmpty()
            || !key.isEmpty()
            || trustsAnybody
            || !flags.isSet("insecure-transport")
            || endpoints.stream().anyMatch(EndpointList::isTls);
    return isWanted ? Tls.context(ca, cert, key, trustsAnybody, terminal.err()::println) : null;
  }

  /** Returns a separate client for operations that depend on a lease. */
  LeaseClient client() {
    ClientWarnings.sendTo(this::note);
    WireSettings settings = settings();
    LeaseClient.Builder builder =
        LeaseClient.builder(settings.endpoints().toArray(new String[0]))
            .connectTimeout(settings.dialTimeout())
            .requestTimeout(settings.commandTimeout());
    Login who = settings.login();
    if (who != null) {
      who.applyTo(builder);
    }
    SSLContext tls = settings.tls();
    return (tls == null ? builder : builder.tls(tls)).build();
  }

  @Override
  public void close() {
    if (wire != null) {
      wire.close();
    }
  }
}
