package io.leasehold.bench.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.bench.cluster.BenchCluster.SecurityMode;
import io.leasehold.bench.cluster.BenchException;
import io.leasehold.bench.cluster.BenchTarget;
import io.leasehold.bench.scenario.Route;
import io.leasehold.bench.scenario.Scenario;
import io.leasehold.bench.scenario.Scenarios;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

@Tag("tools")
final class RunOptionsTest {
  @Test
  void everyOptionIsRead() {
    RunOptions read =
        parse(
            "renew-leader --target etcd --members 1 --heap 2g --seconds 3 --warm-up 0 --leases 50"
                + " --rate 100 --through all --rounds 4 --threads 2 --json out.json grant-1");
    assertThat(read.scenarios(List.of()))
        .extracting(Scenario::name)
        .containsExactly("renew-leader", "grant-1");
    assertThat(read.target).isEqualTo(BenchTarget.ETCD);
    assertThat(read.members).isEqualTo(1);
    assertThat(read.heap).isEqualTo("2g");
    assertThat(read.load.seconds).isEqualTo(3);
    assertThat(read.load.warmUpSeconds).isZero();
    assertThat(read.load.leases).isEqualTo(50);
    assertThat(read.load.ratePerSecond).isEqualTo(100);
    assertThat(read.load.route).isEqualTo(Route.ALL);
    assertThat(read.rounds).isEqualTo(4);
    assertThat(read.threads).isEqualTo(2);
    assertThat(read.json).isEqualTo(Path.of("out.json"));
    assertThat(parse("--endpoints a:1,b:2").endpoints).containsExactly("a:1", "b:2");
    assertThat(parse("--members 1").access()).isEqualTo(SecurityMode.OPEN);
    assertThat(parse("--tls --members 1").access()).isEqualTo(SecurityMode.TLS);
    assertThat(parse("--users --tls").access()).isEqualTo(SecurityMode.USERS);
  }

  @Test
  void defaultScenariosApplyWithoutNames() {
    assertThat(parse("--seconds 1").scenarios(List.of("lock-1")))
        .containsExactly(Scenarios.named("lock-1"));
    assertThat(parse("list").scenarios(Scenarios.simple())).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "renew-nobody | no scenario renew-nobody; see bench list",
        "--seconds | Missing required parameter for option '--seconds'",
        "--seconds 0 | --seconds 0: not a number from 1 to 100000",
        "--leases many | 'many' is not an int",
        "--target consul | expected one of [LEASEHOLD, FORMER, ETCD]",
        "--through learner | expected one of [LEADER, FOLLOWER, ALL]",
        "--fast 1 | Unknown option: '--fast'",
        "--tls --endpoints a:1 | --tls and --users go with members of our own: leave --endpoints out",
      })
  void invalidOptionsAreNamed(String words, String complaint) {
    assertThatThrownBy(() -> parse(words).scenarios(List.of()))
        .isInstanceOfAny(BenchException.class, ParameterException.class)
        .hasMessageContaining(complaint);
  }

  @Test
  void scenarioNamesAreUnique() {
    assertThat(Scenarios.all()).extracting(Scenario::name).doesNotHaveDuplicates();
  }

  static RunOptions parse(String words) {
    RunOptions options = new RunOptions();
    new CommandLine(options)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .parseArgs(words.split(" ", -1));
    return options;
  }
}
