package io.leasehold.harness;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs members in one way, such as in processes or in containers. */
public interface Backend {
  /** Starts a member, which appends to its log, and returns at once. */
  Program start(MemberProcess member, List<String> flags);

  /** Deletes what a stopped member has on disk. */
  default void wipe(MemberProcess member) {
    Directories.delete(member.dataDirectory());
  }

  /** Returns a backend that runs a command, followed by the member's flags. */
  static Backend processes(List<String> command, Map<String, String> environment) {
    return (member, flags) -> {
      ProcessBuilder builder = new ProcessBuilder(new ArrayList<>(command));
      builder.command().addAll(flags);
      Map<String, String> variables = builder.environment();
      // Members must not inherit the user's settings for other clusters.
      variables.keySet().removeIf(key -> key.startsWith("LEASEHOLD_") || key.startsWith("ETCD_"));
      // JRaft takes the signal with which the JVM stops threads for its Flight Recorder.
      variables.put("_JAVA_SR_SIGNUM", "16");
      variables.put("MALLOC_ARENA_MAX", "2");
      variables.put(RunTag.VARIABLE, RunTag.current());
      variables.putAll(environment);
      return ChildProcess.start(builder, member.log());
    };
  }
}
