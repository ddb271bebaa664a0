package io.leasehold.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.Distribution;
import io.leasehold.harness.HostPrograms;
import io.leasehold.harness.Machine;
import io.leasehold.harness.MemberProcess;
import io.leasehold.sockets.FreePorts;
import io.leasehold.sockets.HostPort;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Runs HAProxy or nginx with a file of deploy/load-balancers, on ports of its own. */
final class LoadBalancer implements AutoCloseable {
  enum Kind {
    HAPROXY_HTTP("haproxy", "haproxy-http.cfg"),
    HAPROXY_TCP("haproxy", "haproxy-tcp.cfg"),
    NGINX("nginx", "nginx.conf");

    private final String program;
    private final String file;

    Kind(String program, String file) {
      this.program = program;
      this.file = file;
    }
  }

  enum Balance {
    ROUND_ROBIN,
    LEAST_CONNECTIONS
  }

  final HostPort grpc = new HostPort("127.0.0.1", FreePorts.run(2));
  private final HostPort json;
  private final ChildProcess process;

  /** Starts it before up to three members, and skips the test if it is not installed. */
  LoadBalancer(Kind kind, Balance balance, List<MemberProcess> members, Path home)
      throws IOException {
    assumeTrue(HostPrograms.works(kind.program, "-v"), kind.program + " is not installed");
    json = kind == Kind.NGINX ? new HostPort("127.0.0.1", grpc.port() + 1) : grpc;
    Path directory = Files.createTempDirectory(home, kind.program);
    String text =
        withAddresses(
            Files.readString(Distribution.ROOT.resolve("deploy/load-balancers/" + kind.file)),
            members);
    if (balance == Balance.LEAST_CONNECTIONS) {
      text =
          text.replace("roundrobin", "leastconn")
              .replace("upstream members {", "upstream members { least_conn;");
    }
    for (String buffers : List.of("client_body", "proxy", "fastcgi", "uwsgi", "scgi")) {
      text =
          text.replace(
              "http {", "http { %s_temp_path '%s';".formatted(buffers, directory.resolve(buffers)));
    }
    String file = Files.writeString(directory.resolve(kind.file), text).toString();
    String inForeground = "daemon off; master_process off; pid '" + directory.resolve("pid") + "';";
    process =
        ChildProcess.start(
            Map.of(),
            kind == Kind.NGINX
                ? List.of(kind.program, "-e", "stderr", "-c", file, "-g", inForeground)
                : List.of(kind.program, "-f", file));
    assertThat(Conditions.until(Adapter.SOON, this::isListening)).as(process::output).isTrue();
  }

  private String withAddresses(String example, List<MemberProcess> members) {
    String text = example.replace("*:2379", grpc.toString()).replace("*:2378", json.toString());
    for (int i = 0; i < members.size(); i++) {
      Machine machine = members.get(i).machine();
      String address = "n" + (i + 1) + ".example:2379";
      text =
          text.replace(address + " port 2381", address + " port " + machine.metrics().port())
              .replace(address, machine.client().toString());
    }
    return text.replaceAll(".*\\.example:2379.*", "");
  }

  private boolean isListening() {
    try (Socket socket = new Socket()) {
      socket.connect(json.address());
      return true;
    } catch (IOException notYet) {
      return false;
    }
  }

  HostPort addressFor(Adapter.Language language) {
    return language.name().equals("java") ? grpc : json;
  }

  @Override
  public void close() {
    process.close();
    System.out.print(process.output());
  }
}
