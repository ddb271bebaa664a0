package io.leasehold.cli.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.MemberProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Runs leasectl to its end, as an operator does to save and restore a cluster. */
public final class Operator {
  /** Lets a restored cluster grant locks at once. */
  public static final String NO_LOCK_DELAY = "--lock-delay=0s";

  private static final Duration SOON = Duration.ofSeconds(60);

  private Operator() {}

  public static String output(String endpoints, String... words) {

    try (ChildProcess program = LeasectlProcess.start(endpoints, patient(words))) {
      int code = program.awaitExit(SOON);
      assertThat(code).as(program.output()).isZero();
      return program.output();
    }
  }

  static String refusal(String... words) {
    return failure("127.0.0.1:1", patient(words));
  }

  /** On a busy machine, a new JVM can spend the default 5 s on loading gRPC's classes. */
  static String[] patient(String... words) {
    return Stream.concat(Stream.of("--command-timeout=20s"), Stream.of(words))
        .toArray(String[]::new);
  }

  static String failure(String endpoints, String... words) {
    try (ChildProcess program = LeasectlProcess.start(endpoints, words)) {
      int code = program.awaitExit(SOON);
      assertThat(code).as(program.output()).isEqualTo(1);
      return program.output();
    }
  }

  /** Returns the words that restore a file for a member, whose token they change. */
  public static String[] restore(MemberProcess member, Path file, String... further) {
    member.set("--initial-cluster-token", "restored");
    List<String> words = new ArrayList<>(List.of("snapshot", "restore", file.toString()));
    for (String flag :
        new String[] {
          "--name",
          "--data-dir",
          "--initial-cluster",
          "--initial-cluster-token",
          "--initial-advertise-peer-urls"
        }) {
      words.addAll(List.of(flag, member.setting(flag)));
    }
    words.addAll(Arrays.asList(further));
    return words.toArray(new String[0]);
  }
}
