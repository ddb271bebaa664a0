package io.leasehold.jepsen.cluster;

import io.leasehold.harness.Cluster;
import io.leasehold.harness.Machine;
import io.leasehold.harness.MemberProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Adds to a cluster the equipment that faults need, in fault runs and life-cycle runs alike. */
public abstract class Testbed<M extends MemberProcess> extends Cluster<M> {

  public abstract Network network();

  /** Returns the class directories that precede the product's, as for a planted bug. */
  public abstract List<Path> classesFirst();

  public abstract Shim shim(MemberProcess member);

  public abstract Disk disk(MemberProcess member);

  /** Returns the names and machines with which the cluster was bootstrapped. */
  public abstract Map<String, Machine> initialMembers();

  /** Returns the members that belong to the cluster only while a fault has added them. */
  public List<MemberProcess> spares() {
    return List.of();
  }

  public Duration electionTimeout() {
    return Duration.ofSeconds(1);
  }
}
