package io.leasehold.jepsen.nemesis;

import io.leasehold.jepsen.cluster.Capability;
import io.leasehold.jepsen.cluster.FaultCluster;
import java.util.Set;

/** Injects one fault into a cluster and heals it. Single-use and not thread-safe. */
public interface Fault {
  Set<Capability> requires();

  /**
   * Injects the fault. Finding no target is not an error: the fault has then not happened. {@link
   * #heal} is called even if this throws.
   */
  void inject(FaultCluster cluster);

  /** Undoes the fault, even if only partly injected. May take as long as members take to start. */
  void heal(FaultCluster cluster);

  /** Whether it really happened, as seen on the machine; known after healing. */
  boolean hasHappened();

  /** Returns the members that it hit. */
  Set<String> members();

  /** Says in one line what was done. */
  String describe();
}
