package io.leasehold.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.api.v1.HandOverResponse;
import io.leasehold.api.v1.LocksGrpc;
import io.leasehold.cli.start.StubMember;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests leasectl in an environment that gives the client libraries a namespace. */
@Timeout(60)
final class NamespaceTest {
  @AutoClose private final StubMember member = new StubMember();

  private CommandResult run(String namespace, String line) throws InterruptedException {
    return CommandResult.of(
        Map.of("ETCDCTL_ENDPOINTS", member.endpoint(), "LEASE_CLIENT_NAMESPACE", namespace),
        "\nput job 1\n\n\n",
        List.of(line.split(" ", -1)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "lock job --once-per day -- true",
        "elect job me",
        "hand-over job",
        "register job up",
        "partitions job",
        "why job",
        "put job 1",
        "get job",
        "del job --prefix",
        "watch job",
        "txn"
      })
  void aNameOutsideTheNamespaceIsRefused(String line) throws Exception {
    CommandResult result = run("staging/", line);

    assertThat(result.code()).isEqualTo(128);
    assertThat(result.err()).contains("LEASE_CLIENT_NAMESPACE", "Write \"staging/job\"");
  }

  @Test
  void aNameInsideTheNamespaceIsSentAsItIs() throws Exception {
    List<String> names = new CopyOnWriteArrayList<>();
    member.on(
        LocksGrpc.getHandOverMethod(),
        request -> {
          names.add(request.getName().toStringUtf8());
          return HandOverResponse.newBuilder().setIsTold(true).build();
        });

    run("staging/", "hand-over staging/job");

    assertThat(names).containsExactly("staging/job");
  }

  @Test
  void aNamespaceFromAFileWithCrlfIsRefused() throws Exception {
    assertThat(run("staging/\r", "lock staging/\rjob -- true").err())
        .contains("\"staging/\\r\"", "control character");
  }
}
