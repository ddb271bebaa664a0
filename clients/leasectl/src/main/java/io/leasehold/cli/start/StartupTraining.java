package io.leasehold.cli.start;

import io.leasehold.cli.CommandResult;
import io.leasehold.cli.Main;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * Runs the common commands once against a stub member, so that the JVM can record a CDS or AOT
 * cache.
 */
public final class StartupTraining {
  private static final List<String> LINES =
      List.of(
          "version",
          "lease list",
          "lease grant 10",
          "lease grant 10 -w json",
          "lease timetolive 1 --keys",
          "lease keep-alive --once 1",
          "lease revoke 1",
          "put a b",
          "get a --prefix -w json",
          "get a --prefix",
          "del a",
          "txn",
          "member list -w table",
          "endpoint status -w table",
          "endpoint health",
          "lock a --ttl 10 -- true");

  private static final String TRANSACTION = "mod(\"a\") > \"0\"\n\nput a b\n\nget a\n\n";

  private StartupTraining() {}

  public static void main(String[] arguments) throws InterruptedException {
    java.util.logging.LogManager.getLogManager().reset();
    StubMember member = new StubMember().acceptingAll();
    int failed = 0;
    for (String line : LINES) {
      List<String> words = new ArrayList<>(Arrays.asList(line.split(" ", -1)));
      words.add(0, "--endpoints=" + member.endpoint());
      CommandResult result = CommandResult.of(Map.of(), TRANSACTION, words);
      System.err.print(result.err());
      failed += result.code() == 0 ? 0 : 1;
    }
    if (failed > 0) {
      System.exit(failed);
    }
    // The entry point belongs into the cache too. It exits.
    Main.main(new String[] {"--endpoints=" + member.endpoint(), "get", "a"});
  }
}
