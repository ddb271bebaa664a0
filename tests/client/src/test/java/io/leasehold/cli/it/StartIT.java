package io.leasehold.cli.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.api.v1.HoldsResponse;
import io.leasehold.api.v1.InsightGrpc;
import io.leasehold.cli.start.StubMember;
import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.Distribution;
import io.leasehold.harness.HostPrograms.Ended;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the {@code ./leasectl} script with and without a CDS or AOT cache. */
@Timeout(180)
@Tag("tools")
final class StartIT {

  @TempDir Path home;

  private Path checkout() throws Exception {
    Path script = Files.copy(Distribution.ROOT.resolve("leasectl"), home.resolve("leasectl"));
    Files.createSymbolicLink(home.resolve("deploy"), Distribution.ROOT.resolve("deploy"));

    Path target = Files.createDirectories(home.resolve("clients/leasectl/target"));
    Files.createSymbolicLink(
        target.resolve("dist"), Distribution.ROOT.resolve("clients/leasectl/target/dist"));
    return script;
  }

  private static Ended run(Path script, String... words) {
    return ChildProcess.start(Map.of(), List.of("sh", script.toString()), words).finish();
  }

  @Test
  void cliStartsWhenTheClassArchiveCannotBeWritten() throws Exception {
    Path script = checkout();
    // Not even root can create a directory at the path of a file.
    Path start = Files.writeString(home.resolve("clients/leasectl/target/start"), "in the way");
    Ended version = run(script, "version");
    assertThat(version.output()).startsWith("leasectl version: ");
    assertThat(version.exitCode()).isZero();
    // Its words and its exit code pass through.
    assertThat(run(script, "lease", "grant").exitCode()).isEqualTo(128);
    assertThat(start).hasContent("in the way");
  }

  @Test
  void classArchiveIsCreatedOnceAndReused() throws Exception {
    Path script = checkout();
    assertThat(run(script, "--prepare").exitCode()).isZero();
    Ended first = run(script, "version");
    assertThat(first.exitCode()).isZero();
    Path arguments = home.resolve("clients/leasectl/target/start/jvm.args");
    assertThat(arguments).content().contains("start.archive");
    byte[] made = Files.readAllBytes(arguments);
    var at = Files.getLastModifiedTime(arguments);
    assertThat(run(script, "version")).isEqualTo(first);
    assertThat(Files.getLastModifiedTime(arguments)).isEqualTo(at);
    assertThat(Files.readAllBytes(arguments)).isEqualTo(made);
    assertListingStartsFromTheCache(script);
    assertThat(arguments).content().containsPattern("-Dleasehold.cli.cache=-XX:.*start.archive");
  }

  private void assertListingStartsFromTheCache(Path script) throws Exception {
    Path log = home.resolve("classes.log");
    Map<String, String> logging = Map.of("LEASECTL_JAVA_OPTS", "-Xlog:class+load:file=" + log);
    try (StubMember member = new StubMember()) {
      member.on(InsightGrpc.getHoldsMethod(), request -> HoldsResponse.getDefaultInstance());
      List<String> command = List.of("sh", script.toString(), "--endpoints=" + member.endpoint());
      assertThat(ChildProcess.start(logging, command, "locks").finish().exitCode()).isZero();
    }
    assertThat(Files.readAllLines(log))
        .anyMatch(line -> line.contains("HoldsResponse "))
        .filteredOn(line -> line.contains(" io.leasehold.") && line.contains("source: file:"))
        .hasSizeLessThan(5);
  }

  @Test
  void besideARunningLocalClusterAllItsMembersAreTheDefault() throws Exception {
    Path script = checkout();
    Files.writeString(home.resolve("clients/leasectl/target/start"), "no archive");
    Path local = Files.createDirectory(home.resolve(".leasehold"));
    Files.writeString(local.resolve("endpoints"), "127.0.0.1:1,127.0.0.1:2\n");
    assertThat(run(script, "--help").output()).contains("127.0.0.1:2379");
    Files.writeString(local.resolve("n2.pid"), ProcessHandle.current().pid() + "\n");
    assertThat(run(script, "--help").output()).contains("127.0.0.1:1,127.0.0.1:2");
  }
}
