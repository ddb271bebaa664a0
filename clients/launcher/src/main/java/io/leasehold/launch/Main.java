package io.leasehold.launch;

import java.io.IOException;
import java.util.List;
import java.util.ServiceLoader;
import java.util.function.Supplier;

/** Runs one command of the script {@code leasehold}, and turns a failure into an exit code. */
public final class Main {
  private Main() {}

  public static void main(String[] args) {
    // Unpacking Netty's native code would delay each command.
    System.setProperty("io.grpc.netty.shaded.io.netty.transport.noNative", "true");
    Script script = new Script(System.getProperties(), System.getenv(), System.out, System.err);
    Supplier<ClusterApi> api =
        () -> ServiceLoader.load(ClusterApi.class).findFirst().orElseThrow(Script::notBuilt);
    // Channels' threads need not be waited for.
    System.exit(run(script, api, List.of(args)));
  }

  static int run(Script script, Supplier<ClusterApi> api, List<String> words) {
    try {
      new Commands(script, CommandLine.parse(script, words), api).run();
      return 0;
    } catch (CommandLine.UsageException e) {
      script.err().println("leasehold: " + e.getMessage() + " See " + script.name() + " help.");
      return 2;
    } catch (LaunchException | IOException e) {
      script.err().println("leasehold: " + e.getMessage());
      return 1;
    }
  }
}
