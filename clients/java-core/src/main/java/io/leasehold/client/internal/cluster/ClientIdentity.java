package io.leasehold.client.internal.cluster;

import io.leasehold.client.internal.grpc.HolderHeaders;
import io.leasehold.client.internal.protocol.LockSpec;
import io.leasehold.client.internal.protocol.WaitQueue;
import io.leasehold.client.internal.time.TimeOfDay;

/**
 * Describes a client in the keys that it writes, so that operators see who did what, and when.
 *
 * @param name the client's name, or an empty text
 */
public record ClientIdentity(String name, TimeOfDay wallClock) {
  /** Returns the client's name or else its process ID, with the host. */
  public String describeProcess() {
    String process = name.isEmpty() ? "process " + ProcessHandle.current().pid() : name;
    String host = HolderHeaders.host(System.getenv());
    return (host.isEmpty() ? process : process + " on " + host).replaceAll("\\p{Cntrl}", " ");
  }

  public LockSpec lockSpec(WaitQueue queue, long number) {
    return LockSpec.of(name, wallClock, queue, number);
  }
}
