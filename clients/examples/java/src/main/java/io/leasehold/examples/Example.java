package io.leasehold.examples;

import io.leasehold.client.LeaseClient;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;

/** Provides helpers that the example programs share. */
final class Example {
  private static final String ENDPOINTS = "LEASEHOLD_ENDPOINTS";
  private static final String ON_THIS_MACHINE = "127.0.0.1:2379,127.0.0.1:22379,127.0.0.1:32379";

  private static final long FIRST_PROCESS = 1;

  private Example() {}

  /** Connects to the cluster set in the environment, or else to the local one. */
  static LeaseClient connect() {
    return LeaseClient.connect(System.getenv().getOrDefault(ENDPOINTS, ON_THIS_MACHINE));
  }

  /**
   * Returns a name that is unique among this example's processes on this machine, including
   * containers. The first processes of all containers have the same PID, but different host names.
   */
  static String name(String kind) {
    long pid = ProcessHandle.current().pid();
    return kind + "-" + (pid == FIRST_PROCESS ? hostName() : Long.toString(pid));
  }

  private static String hostName() {
    try {
      return InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Prints a line. */
  static void say(String line) {
    System.out.println(line);
  }

  /** Runs an action when this process is stopped, as with Ctrl-C. */
  static void onStop(Runnable last) {
    Runtime.getRuntime().addShutdownHook(new Thread(last, "stop"));
  }
}
