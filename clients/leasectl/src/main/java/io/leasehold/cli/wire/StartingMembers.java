package io.leasehold.cli.wire;

import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Finds out why members close their connections: while one starts, it answers only health probes.
 */
public final class StartingMembers {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final Pattern CLOSED =
      Pattern.compile("reset|closed|broken pipe|end.of.stream", Pattern.CASE_INSENSITIVE);
  private static final Pattern STARTING = Pattern.compile("the member (is starting\\P{Cntrl}*)");

  /** What a member reports only before Raft has first run in its directory. */
  private static final Pattern WITHOUT_LOG =
      Pattern.compile(
          "must be up to bootstrap the cluster|for a leader to (register it|carry out the replacement)");

  private StartingMembers() {}

  /** Returns whether an explained failure is that of an empty member that waits for its peers. */
  public static boolean isWaitingWithoutLog(String explained) {
    return WITHOUT_LOG.matcher(explained).find();
  }

  /** Returns the text of a failure, with what the first starting member waits for. */
  public static String explain(String failure, List<String> endpoints, @Nullable SSLContext tls) {
    if (failure.contains("is starting")
        || !(CLOSED.matcher(failure).find()
            || (endpoints.size() > 1 && failure.contains("refused")))) {
      return failure;
    }
    for (String endpoint : endpoints) {
      String url =
          (tls == null ? "http://" : "https://") + EndpointList.address(endpoint) + "/readyz";
      Matcher starting = STARTING.matcher(HttpPage.get(url, TIMEOUT, tls).body());
      if (starting.find()) {
        return endpoint + " " + starting.group(1) + " (" + failure + ")";
      }
    }
    return failure;
  }
}
