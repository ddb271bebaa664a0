package io.leasehold.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.cli.command.CliCommand;
import io.leasehold.cli.command.CommandTable;
import io.leasehold.cli.start.StubMember;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests command lines and their results against a server that accepts every request. */
@Timeout(60)
final class LeasectlTest {
  private static StubMember member;

  @BeforeAll
  static void start() {
    member = new StubMember().acceptingAll();
  }

  @AfterAll
  static void close() {
    member.close();
  }

  private static CommandResult runIn(Map<String, String> environment, String input, String... words)
      throws InterruptedException {
    return CommandResult.of(environment, input, List.of(words));
  }

  private static CommandResult run(String line) throws InterruptedException {
    return runIn(
        Map.of("ETCDCTL_ENDPOINTS", member.endpoint()),
        "",
        Arrays.stream(line.split(" ", -1)).filter(word -> !word.isEmpty()).toArray(String[]::new));
  }

  private static void assertFails(String line, int code, String error) throws InterruptedException {
    CommandResult result = run(line);
    assertThat(result.err()).as(line).isEqualTo("Error: " + error + "\n");
    assertThat(result.code()).as(line).isEqualTo(code);
    assertThat(result.out()).as(line).isEmpty();
  }

  @Test
  void usageErrorsPrintOneLineAndUseEtcdctlsExitCode() throws Exception {
    assertFails("foo", 1, "unknown command \"foo\" for \"leasectl\"; see leasectl --help");
    assertFails(
        "member invite n4",
        1,
        "unknown command \"member invite\" for \"leasectl\"; see leasectl member --help");
    assertFails("member add", 128, "member name not provided");
    assertFails("member add n4", 128, "member peer urls not provided");
    assertFails(
        "member add n4 http://n4:2380",
        128,
        "too many arguments, did you mean --peer-urls=http://n4:2380");
    assertFails("member remove", 128, "member ID is not provided");
    assertFails(
        "member remove zz", 128, "no member has the name or ID \"zz\"; the only member is stub");
    assertFails("member update 1", 128, "member peer urls not provided");
    assertFails(
        "--keepalive-time 5s get a", 1, "unknown flag: --keepalive-time; see leasectl --help");
    assertFails("-wjson foo", 1, "unknown command \"foo\" for \"leasectl\"; see leasectl --help");
    assertFails("get a --nosuch", 1, "unknown flag: --nosuch; see leasectl get --help");
    assertFails("lease grant", 128, "lease grant command needs TTL argument");
    assertFails("lease grant xx", 128, "invalid TTL \"xx\": expected a whole number");
    assertFails(
        "lease timetolive zz",
        128,
        "invalid lease ID \"zz\": expected a hexadecimal ID, as printed by lease list");
    assertFails(
        "put a x --lease=zz",
        128,
        "invalid lease ID \"zz\": expected a hexadecimal ID, as printed by lease list");
    for (String flag : List.of("--lease=4d", "--ignore-lease")) {
      assertFails(
          "put a x --ttl=1m " + flag,
          128,
          "--ttl gives the key a lease of its own, so it cannot be used with --lease or --ignore-lease");
    }
    assertFails("put a x --ttl=0", 128, "--ttl must be greater than zero");
    assertFails("put", 128, "put command needs 1 argument and input from stdin or 2 arguments");
    assertFails("put a", 128, "put command needs 1 argument and input from stdin or 2 arguments");
    assertFails(
        "get", 128, "get command needs one argument as key and an optional argument as range_end");
    assertFails(
        "get a --prefix --from-key",
        128,
        "`--prefix` and `--from-key` cannot be set at the same time, choose one");
    assertFails("get a --order=FOO", 4, "bad sort order FOO");
    assertFails("get a --sort-by=X", 4, "bad sort target X");
    assertFails("get a --consistency=q", 4, "unknown consistency flag \"q\"");
    assertFails("get a -w foo", 4, "unsupported output format foo; use simple, table or json");
    assertFails("get a -w table", 4, "table not supported as output format");
    assertFails("compaction x", 1, "invalid revision \"x\": expected a whole number");
    assertFails("compaction", 128, "compaction command needs 1 argument");
    assertFails("move-leader", 128, "move-leader command needs 1 argument");

    assertFails("watch", 128, "bad number of arguments");
    assertFails("elect e", 128, "no proposal argument but -l not set");
    assertFails("elect -l e x", 128, "proposal given but -l is set");
    assertFails("lock", 128, "lock takes a lock name argument and an optional command to execute");
    assertFails(
        "lock a --wait x",
        128,
        "invalid --wait \"x\": expected seconds, or a duration such as 1m30s");
    assertFails(
        "txn",
        3,
        "unexpected end of input: each of the three parts of a transaction must end with an empty line");
    assertFails(
        "get a --endpoints=nowhere",
        128,
        "--endpoints nowhere: \"nowhere\" has no port between 0 and 65535; use host:port, or a URL with a port");
    assertFails("get a --cacert=/no/such", 128, "/no/such: no such file; check the path");
  }

  @Test
  void anUnreachableMemberIsReportedWithinTheTimeout() throws Exception {
    long begun = System.nanoTime();
    assertFails(
        "get a --endpoints=127.0.0.1:1 --command-timeout=500ms",
        1,
        "no member responded within 500 ms; last error from 127.0.0.1:1: Connection refused");
    assertThat(Duration.ofNanos(System.nanoTime() - begun)).isLessThan(Duration.ofSeconds(5));
  }

  @Test
  void aMemberThatHangsIsReportedWithoutGrpcsTimers() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String endpoint = "127.0.0.1:" + silent.getLocalPort();
      assertFails(
          "get a --command-timeout=300ms --endpoints=" + endpoint,
          1,
          "no member responded within 300 ms; last error from " + endpoint + ": timed out");
    }
  }

  @Test
  void anUnresolvableHostIsReported() throws Exception {
    assertFails(
        "get a --endpoints=no-such-member.invalid:2379 --command-timeout=500ms",
        1,
        "no member responded within 500 ms; last error from no-such-member.invalid:2379: unknown host");
  }

  @Test
  void oneMemberThatAnswersIsEnough() throws Exception {
    assertThat(run("put a b --endpoints=127.0.0.1:1," + member.endpoint()))
        .isEqualTo(new CommandResult(0, "OK\n", ""));
    CommandResult status = run("endpoint status --endpoints=127.0.0.1:1," + member.endpoint());
    assertThat(status.code()).isEqualTo(1);
    assertThat(status.out()).startsWith(member.endpoint() + ", 1, 3.5.0, 0 B, true, false, 1, ");
    assertThat(status.err())
        .isEqualTo("Failed to get the status of endpoint 127.0.0.1:1 (Connection refused)\n");
    CommandResult health = run("endpoint health --endpoints=127.0.0.1:1," + member.endpoint());
    assertThat(health.code()).isEqualTo(1);
    assertThat(health.err())
        .contains("127.0.0.1:1 is unhealthy: failed to commit proposal: Connection refused\n")
        .contains(member.endpoint() + " is healthy: ");
    assertThat(health.err()).endsWith("\nError: unhealthy cluster\n");
  }

  @Test
  void settingsComeFromTheEnvironmentOursBeforeEtcdctls() throws Exception {
    Map<String, String> environment =
        Map.of(
            "LEASECTL_ENDPOINTS", member.endpoint(),
            "ETCDCTL_ENDPOINTS", "127.0.0.1:1",
            "ETCDCTL_WRITE_OUT", "json");
    assertThat(runIn(environment, "", "lease", "list").out())
        .endsWith(",\"leases\":[{\"id\":1}]}\n");
    assertThat(runIn(environment, "", "lease", "list", "-w", "simple").out())
        .isEqualTo("found 1 leases\n0000000000000001\n");
  }

  @Test
  void theEndpointsOfAllClientsComeLast() throws Exception {
    String ours = member.endpoint();
    for (var variables :
        List.of(
            Map.of("LEASEHOLD_ENDPOINTS", ours),
            Map.of("LEASEHOLD_ENDPOINTS", "127.0.0.1:1", "ETCDCTL_ENDPOINTS", ours),
            Map.of(
                "LEASEHOLD_ENDPOINTS",
                "127.0.0.1:1",
                "ETCDCTL_ENDPOINTS",
                ours,
                "LEASECTL_ENDPOINTS",
                ""))) {
      assertThat(runIn(variables, "", "lease", "list").out()).startsWith("found 1 leases");
    }
  }

  @Test
  void flagsOfAllCommandsMayComeBeforeTheCommand() throws Exception {
    assertThat(run("-w json --command-timeout 3s lease list").out())
        .startsWith("{\"cluster_id\":1,");
    assertThat(run("lease --command-timeout 3s list -w JSON").out())
        .startsWith("{\"cluster_id\":1,");
    assertThat(run("--limit 1 get a").code()).isZero();
  }

  @Test
  void etcdctlSettingsAreAccepted() throws Exception {
    assertThat(run("--user root:secret get a")).isEqualTo(run("get a"));
    Map<String, String> environment =
        Map.of(
            "ETCDCTL_ENDPOINTS", member.endpoint(),
            "ETCDCTL_USER", "root",
            "ETCDCTL_PASSWORD", "secret",
            "ETCDCTL_INSECURE_TRANSPORT", "1",
            "ETCDCTL_HEX", "False");
    assertThat(runIn(environment, "", "get", "a")).isEqualTo(run("get a"));
  }

  @Test
  void passwordIsReadFromAFile(@TempDir Path folder) throws Exception {
    Path file = folder.resolve("password");
    String line = "--user root --password-file " + file + " get a";
    assertThat(run(line).err()).contains("no password for user root: cannot read " + file);
    Files.writeString(file, "secret\n");
    assertThat(run(line)).isEqualTo(run("get a"));
    assertThat(run("--password secret " + line).err()).contains("either --password or");
  }

  @Test
  void passwordInTheUserIsRefusedBesideAFileAndNotPrinted(@TempDir Path folder) throws Exception {
    assertThat(
            run("--user root:hunter2 --password-file " + folder.resolve("none") + " get a").err())
        .contains("give only the name in --user")
        .doesNotContain("hunter2");
  }

  @Test
  void aValueIsReadFromStandardInputAsItIs() throws Exception {
    assertThat(runIn(Map.of("ETCDCTL_ENDPOINTS", member.endpoint()), "x\n", "put", "a").code())
        .isZero();
  }

  @Test
  void everyCommandHasHelp() throws Exception {
    for (CliCommand command : CommandTable.all()) {
      CommandResult help = run(command.name() + " --help");
      assertThat(help.code()).isZero();
      assertThat(help.out())
          .startsWith("Usage: leasectl " + command.name())
          .contains(command.about());
      assertThat(run("help").out()).contains("  " + command.name() + " ");
    }
    assertThat(run("lease").out()).contains("lease keep-alive").doesNotContain("move-leader");
  }

  @Test
  void bashCompletesCommandsAndFlags() throws Exception {
    assumeTrue(isInstalled("bash"), "bash is not installed");
    String script = run("completion bash").out();
    String asked =
        script
            + "COMP_WORDS=(leasectl lease ti); COMP_CWORD=2; _leasectl; echo ${COMPREPLY[@]}\n"
            + "COMP_WORDS=(leasectl get --keys); COMP_CWORD=2; _leasectl; echo ${COMPREPLY[@]}\n"
            + "COMP_WORDS=(leasectl lock a -- l); COMP_CWORD=4; COMPREPLY=(); _leasectl; echo"
            + " none\n";
    Process bash = new ProcessBuilder("bash", "-c", asked).redirectErrorStream(true).start();
    assertThat(new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
        .isEqualTo("timetolive\n--keys-only\nnone\n");
    assertThat(run("completion zsh").out()).startsWith("#compdef leasectl\n").endsWith(script);
    assertFails("completion fish", 128, "unsupported shell \"fish\": expected bash or zsh");
  }

  @Test
  void zshCompletesCommandsAndFlagsWithoutPriorCompinit(@TempDir Path home) throws Exception {
    assumeTrue(isInstalled("zsh"), "zsh is not installed");
    // Arrays are zero-based, as when zsh calls bash functions. All candidates are returned, because
    // zsh filters them itself.
    String asked =
        run("completion zsh").out()
            + "print -r -- $_comps[leasectl]\n"
            + "setopt ksharrays\n"
            + "COMP_WORDS=(leasectl lease ti); COMP_CWORD=2; _leasectl; echo ${COMPREPLY[@]}\n"
            + "COMP_WORDS=(leasectl get --keys); COMP_CWORD=2; _leasectl; echo ${COMPREPLY[@]}\n"
            + "COMP_WORDS=(leasectl lock a -- l); COMP_CWORD=4; COMPREPLY=(); _leasectl; echo"
            + " none\n";
    // compinit aborts if other users can write to a directory of functions, as with Homebrew's.
    String withoutSiteFunctions = "fpath=(${fpath:#*/site-functions})\n";
    ProcessBuilder builder = new ProcessBuilder("zsh", "-f", "-c", withoutSiteFunctions + asked);
    // Where it keeps what it found.
    builder.environment().put("ZDOTDIR", home.toString());
    Process zsh = builder.redirectErrorStream(true).start();
    assertThat(new String(zsh.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
        .matches(
            """
            _bash_complete .*-F _leasectl
            grant keep-alive list revoke timetolive
            .* --keys-only .*
            none
            """);
    assertThat(zsh.waitFor()).isZero();
  }

  private static boolean isInstalled(String shell) throws InterruptedException {
    try {
      return new ProcessBuilder(shell, "-c", ":").start().waitFor() == 0;
    } catch (IOException e) {
      return false;
    }
  }

  @Test
  void theReferencePageListsAllCommands() throws Exception {
    Path root = Path.of(System.getProperty("leasehold.root")).toAbsolutePath();
    assertThat(root.resolve("docs/reference/leasectl.md")).content().contains(Reference.markdown());
  }
}
