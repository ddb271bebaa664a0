package io.leasehold.cli.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.Distribution;
import io.leasehold.harness.Etcdctl;
import io.leasehold.harness.HostPrograms;
import io.leasehold.sockets.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests what an operator meets at the first start of a member. */
@Timeout(180)
@Tag("tools")
final class FirstStartIT {
  private final int port = FreePorts.run(6);

  @TempDir Path home;

  private List<String> member(String scheme, int number, String... more) {
    String urls = scheme + "://127.0.0.1:";
    List<String> flags =
        new ArrayList<>(
            List.of(
                "--name=n" + number,
                "--data-dir=" + home.resolve("n" + number),
                "--listen-metrics-urls=",
                "--bootstrap-with-majority=true",
                "--listen-client-urls=" + urls + (port + number - 1),
                "--listen-peer-urls=" + urls + (port + 2 + number),
                "--initial-cluster=n1="
                    + urls
                    + (port + 3)
                    + ",n2="
                    + urls
                    + (port + 4)
                    + ",n3="
                    + urls
                    + (port + 5)
                    + ","));
    flags.addAll(List.of(more));
    return Distribution.command("128m", flags);
  }

  @Test
  void leasectlSaysForWhomAnInitialMemberWaits() {
    try (ChildProcess alone = ChildProcess.start(Map.of(), member("http", 1))) {
      alone.awaitOutput("waiting for n2, n3");
      for (String line :
          List.of(
              "get a", "lease grant 5", "lease revoke 1", "endpoint health", "lock a -- true")) {
        assertThat(
                LeasectlProcess.start("127.0.0.1:" + port, line.split(" ", -1)).finish().output())
            .contains("waiting for n2, n3");
      }
    }
  }

  @Test
  void aDirectoryThatIsMountedReadOnlyIsNotBlamedOnItsOwner() {
    assumeTrue(HostPrograms.works("unshare", "-m", "true"), "no mount namespaces");
    List<String> protect =
        List.of(
            "unshare", "-m", "sh", "-c", "mount -o bind,ro $0 $0 && exec \"$@\"", home.toString());
    assertThat(
            ChildProcess.start(Map.of(), protect, member("http", 1).toArray(String[]::new))
                .finish()
                .output())
        .contains("ReadWritePaths=" + home + "/n1 ")
        .doesNotContain("owner");
  }

  @Test
  void membersAndClientsMayHaveEd25519Certificates() {
    Etcdctl.assumeInstalled();
    HostPrograms.run(
        home,
        Map.of(),
        List.of(
            "sh",
            "-ec",
            """
        openssl req -x509 -newkey ed25519 -nodes -subj /CN=ca -keyout ca.key -out ca.pem
        issue() {
          openssl req -x509 -newkey $1 -nodes -subj /CN=any -keyout $2key -out $2pem -CA ca.pem -CAkey ca.key \\
            -addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:FALSE
        }
        issue ed25519 ''
        issue rsa rsa.
        """));
    String[] files =
        Stream.of("--", "--peer-")
            .flatMap(
                side ->
                    Stream.of(
                        side + "cert-file=" + home + "/pem",
                        side + "key-file=" + home + "/key",
                        side + "trusted-ca-file=" + home + "/ca.pem"))
            .toArray(String[]::new);
    String[] rsaFiles =
        Stream.of(files)
            .map(flag -> flag.replaceFirst("/(key|pem)$", "/rsa.$1"))
            .toArray(String[]::new);
    try (ChildProcess one = ChildProcess.start(Map.of(), member("https", 1, files));
        ChildProcess other = ChildProcess.start(Map.of(), member("https", 2, rsaFiles))) {
      one.awaitOutput("ready name=");
      other.awaitOutput("ready name=");
      for (Tool tool : Tool.values()) {
        Tool.Result hash =
            tool.run(
                "https://127.0.0.1:" + port,
                "",
                List.of(
                    "--dial-timeout=30s",
                    "--command-timeout=30s",
                    "--cacert=" + home + "/ca.pem",
                    "--cert=" + home + "/pem",
                    "--key=" + home + "/key",
                    "endpoint",
                    "hashkv",
                    "-w",
                    "json"));
        assertThat(hash.out()).as(hash.err()).contains("\"compact_revision\":-1");
      }
    }
  }
}
