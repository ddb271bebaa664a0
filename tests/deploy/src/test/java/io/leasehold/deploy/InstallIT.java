package io.leasehold.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.Conditions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the Debian package on three machines: installation as in docs/run/deployment.md, a
 * simultaneous upgrade, and an upgrade while a member is down. Each test continues from the
 * previous one.
 */
@Tag("long")
@Timeout(900)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class InstallIT {
  private static final String ENDPOINTS =
      "--endpoints 10.0.0.1:2379,10.0.0.2:2379,10.0.0.3:2379 --command-timeout 300s";
  private static final String SETTINGS = "/etc/leasehold/leasehold.yaml";
  private static final String MAIN_PID = "systemctl show -p MainPID --value leasehold";

  @TempDir static Path directory;

  private Machines machines;

  @BeforeAll
  void boot() throws Exception {
    Packages.assume(Packages.debian());
    Machines.assumeUsable();
    machines = Machines.boot(directory, 3);
  }

  @AfterAll
  void halt() {
    if (machines != null) {
      machines.close();
    }
  }

  /** Runs the same on all machines at once. */
  private List<String> onAll(Function<Machine, String> action) throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(machines.all().size());
    try {
      List<Future<String>> results =
          machines.all().stream().map(one -> threads.submit(() -> action.apply(one))).toList();
      List<String> ended = new ArrayList<>();
      for (Future<String> result : results) {
        ended.add(result.get());
      }
      return ended;
    } finally {
      threads.shutdownNow();
    }
  }

  private Machine machine(int number) {
    return machines.all().get(number - 1);
  }

  /** Returns what the page configures for n1, for another member. */
  private static List<String> settings(String member) {
    return Packages.code("name: n1").stream()
        .map(line -> line.startsWith("initial-cluster:") ? line : line.replace("n1", member))
        .toList();
  }

  /** Does what the page says on a machine, and waits until its member serves. */
  private String install(Machine machine) {
    List<String> script = new ArrayList<>();
    script.add("cat >>/etc/hosts <<END");
    machines.all().forEach(one -> script.add(one.address() + " " + one.name() + ".example"));
    script.add("END");
    script.addAll(Packages.code("apt-get install"));
    script.add("cat >/etc/leasehold/leasehold.yaml <<END");
    script.addAll(settings(machine.name()));
    script.add("END");
    script.addAll(Packages.code("systemctl enable"));
    // Three machines share the processors of one.
    String leasectl = "leasectl --command-timeout 300s --endpoints ";
    script.add(leasectl + machine.address() + ":2379 lease grant 10");
    return machine.run(String.join("\n", script));
  }

  @Test
  @Order(0)
  void newInstallationStartsByHandAndNotAtBoot() throws Exception {
    Machine machine = machine(1);
    machine.put(Packages.debian());
    machine.run(String.join("\n", Packages.code("apt-get install")));
    String boot = "systemctl stop multi-user.target; systemctl start multi-user.target";

    machine.run(boot);
    assertThat(machine.tryToRun("systemctl is-active leasehold").output().strip())
        .isEqualTo("inactive");

    machine.run("systemctl start leasehold; leasectl --command-timeout 300s lease grant 10");
    machine.run("systemctl stop leasehold; " + boot + "; systemctl is-active leasehold");
    machine.run("systemctl stop leasehold; rm -r /var/lib/leasehold/member ./*.deb");
  }

  @Test
  @Order(1)
  void documentedInstallStepsStartAThreeMachineCluster() throws Exception {
    for (Machine machine : machines.all()) {
      machine.put(Packages.debian());
    }
    assertThat(onAll(this::install))
        .allSatisfy(result -> assertThat(result).contains("granted with TTL(10s)"));
    assertThat(machine(2).run("leasectl " + ENDPOINTS + " member list").lines()).hasSize(3);
    assertThat(machine(1).run("stat -c '%U %a' /var/lib/leasehold")).isEqualTo("leasehold 700");
    assertThat(machine(1).run("systemctl is-enabled leasehold")).isEqualTo("enabled");
  }

  @Test
  @Order(2)
  void simultaneousUpgradeRestartsMembersInTurnAndKeepsData() throws Exception {
    machine(1).run("leasectl " + ENDPOINTS + " put kept value");
    // Valid for systemd, but not for a shell.
    machine(1).run("echo 'LEASEHOLD_JAVA_OPTS=-Xms64m -Xmx1g' >>/etc/default/leasehold");
    assertThat(machine(1).run("stat -c %a /etc/default/leasehold")).isEqualTo("600");
    Path newer = Packages.newer(directory, "1000.0.1");
    for (Machine machine : machines.all()) {
      machine.put(newer);
    }
    String timed =
        "dpkg -i %s 2>&1 | while read -r line; do echo $(date +%%s%%N) \"$line\"; done"
            .formatted(newer.getFileName());
    List<String> upgrades = onAll(machine -> machine.run("bash -o pipefail -c '" + timed + "'"));
    for (int i = 0; i < upgrades.size(); i++) {
      for (int j = 0; j < upgrades.size(); j++) {
        if (i != j) {
          long startNanos = nanosOf(upgrades.get(i), "restarting n" + (i + 1));
          long otherStartNanos = nanosOf(upgrades.get(j), "restarting n" + (j + 1));
          long otherEndNanos = nanosOf(upgrades.get(j), "n" + (j + 1) + " serves");
          assertThat(startNanos - otherStartNanos > 0 && startNanos - otherEndNanos < 0)
              .as("n%d restarted while n%d did", i + 1, j + 1)
              .isFalse();
        }
      }
    }
    assertThat(machine(3).run("leasectl " + ENDPOINTS + " get kept --print-value-only"))
        .isEqualTo("value");
    assertThat(machine(1).run("ls /usr/lib/leasehold/app"))
        .contains("1000.0.1.jar")
        .doesNotContain(Packages.VERSION + ".jar");
  }

  @Test
  @Order(3)
  void aMemberWhoseJavaIsUpgradedRestarts() {
    Machine machine = machine(2);
    String former = machine.run(MAIN_PID);
    // Simulates a JRE upgrade, which replaces the running file.
    assertThat(
            machine.run(
                """
                    cd /usr/lib/jvm/java-17-openjdk-amd64/bin
                    cp java new
                    mv new java
                    dpkg-trigger --by-package=openjdk-17-jre-headless /usr/lib/jvm
                    dpkg --triggers-only --pending"""))
        .contains("n2 serves");
    assertThat(machine.run(MAIN_PID)).isNotEqualTo(former);
  }

  @Test
  @Order(4)
  void upgradePostponesTheRestartWhileAnotherMemberIsDown() throws Exception {
    Path newer = Packages.newer(directory, "1000.0.2");
    Machine upgraded = machine(1);
    upgraded.put(newer);
    String former = upgraded.run(MAIN_PID);
    machine(3).run("systemctl stop leasehold");

    assertThat(upgraded.run("dpkg -i " + newer.getFileName()))
        .contains("member n3 does not serve", "the former process runs on", "leasehold-restart");
    assertThat(upgraded.run(MAIN_PID)).isEqualTo(former);
    // Its jars are gone, and it serves: only with it there is a majority.
    assertThat(machine(2).run("leasectl " + ENDPOINTS + " lease grant 10")).contains("granted");
    assertThat(upgraded.tryToRun("leasehold-restart").exitCode()).isEqualTo(3);

    machine(3).run("systemctl start leasehold");
    machine(3).run("leasectl --endpoints 10.0.0.3:2379 --command-timeout 60s get kept");
    assertThat(upgraded.run("leasehold-restart")).contains("n1 serves");
    assertThat(upgraded.run(MAIN_PID)).isNotEqualTo(former);
    assertThat(upgraded.run("journalctl -u leasehold"))
        .doesNotContain("Failed with result", "NoClassDefFoundError");
  }

  @Test
  @Order(5)
  void filesAndCommandsOfThePagesExist() {
    Machine machine = machine(1);
    machine.run(
        "cd /usr/share/leasehold; ls prometheus/alerts.yml grafana/dashboards kubernetes/leasehold.yaml");
    assertThat(machine.run(script("--prepare"))).doesNotContainIgnoringCase("denied", "warn");
  }

  @Test
  @Order(6)
  void backupIsRestoredAsPrinted() throws Exception {
    machine(1).run(script("snapshot save"));
    Path backup = directory.resolve("backup.db");
    Files.write(
        backup, Base64.getMimeDecoder().decode(machine(1).run("base64 backup.db; rm backup.db")));
    for (Machine machine : machines.all()) {
      machine.put(backup);
      assertThat(
              machine.run(
                  script("snapshot restore").replace("--name n1", "--name " + machine.name())))
          .contains("Restored revision")
          .doesNotContainIgnoringCase("denied", "warn");
      machine.run(
          "printf 'initial-cluster-token: second\\ninitial-cluster-state: existing\\n' >>"
              + SETTINGS);
    }
    onAll(machine -> machine.run("systemctl start leasehold"));
    assertThat(machine(1).run("leasectl " + ENDPOINTS + " get kept")).contains("value");
  }

  @Test
  @Order(7)
  void survivorRecoversAsPrintedAndTheOthersJoin() throws Exception {
    onAll(machine -> machine.run("leasectl --command-timeout 300s get kept"));
    onAll(machine -> machine.run("systemctl stop leasehold"));
    String recover = Packages.code("leasectl recover").get(0).substring("$ ".length());
    assertThat(machine(2).run(recover)).contains("can start a new cluster");
    assertThat(machine(2).run(recover + " --dry-run=false; systemctl start leasehold"))
        .doesNotContainIgnoringCase("denied", "warn");
    for (Machine lost : List.of(machine(1), machine(3))) {
      lost.run("rm -r /var/lib/leasehold/member; echo 'replace-member: true' >>" + SETTINGS);
      assertThat(lost.run("systemctl start leasehold; leasectl --command-timeout 300s get kept"))
          .contains("value");
      lost.run("sed -i /replace-member/d " + SETTINGS);
    }
  }

  @Test
  @Order(8)
  void dataOnAnotherDiskNamesTheUnitAndWorksAsPrinted() {
    Machine machine = machine(3);
    machine.run("systemctl stop leasehold; mkdir /mnt/ssd; mv /var/lib/leasehold/member /mnt/ssd");
    machine.run(
        "sed -i 's,^data-dir.*,data-dir: /mnt/ssd/member,' "
            + SETTINGS
            + "; systemctl start leasehold");
    Conditions.await(
        "the log names the cause",
        Duration.ofMinutes(1),
        () -> machine.run("journalctl -u leasehold").contains("ReadWritePaths=/mnt/ssd/member"));

    machine.run(script("ReadWritePaths"));
    assertThat(machine.run("systemctl restart leasehold; leasectl --command-timeout 300s get kept"))
        .contains("value");
  }

  private static String script(String text) {
    return String.join("\n", Packages.code(text));
  }

  @Test
  @Order(9)
  void removalLeavesTheData() {
    Machine machine = machine(2);
    machine.run("dpkg --purge leasehold");
    assertThat(machine.run("ls /var/lib/leasehold/member")).contains("cluster.properties");
    assertThat(machine.tryToRun("systemctl is-active leasehold").exitCode()).isNotZero();
    assertThat(machine.tryToRun("ls /etc/leasehold /usr/lib/leasehold").exitCode()).isNotZero();
    assertThat(machine(1).run("leasectl " + ENDPOINTS + " get kept")).contains("value");
  }

  /** Returns the time before the first line with a text. */
  private static long nanosOf(String output, String text) {
    assertThat(output).contains(text);
    String line = output.lines().filter(each -> each.contains(text)).findFirst().orElseThrow();
    return Long.parseLong(line.substring(0, line.indexOf(' ')));
  }
}
