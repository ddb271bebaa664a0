package io.leasehold.jepsen.nemesis;

import io.leasehold.jepsen.cluster.Capability;
import io.leasehold.jepsen.cluster.FaultCluster;
import java.util.Locale;
import java.util.Random;

/** Takes members down temporarily. */
final class OutageFault extends TargetedFault {
  enum Manner {
    KILLED,
    STOPPED,
    FROZEN
  }

  private final Manner manner;

  OutageFault(Manner manner, Victims victims, Random random) {
    super(victims, random, Capability.PROCESSES);
    this.manner = manner;
  }

  @Override
  void injectIntoTargets(FaultCluster cluster) {
    injectEach(
        switch (manner) {
          case KILLED -> cluster::kill;
          case STOPPED -> cluster::stop;
          case FROZEN -> cluster::pause;
        });
  }

  @Override
  public void heal(FaultCluster cluster) {
    boolean isPause = manner == Manner.FROZEN;
    hasHappened = allTargets(isPause ? cluster::isPaused : member -> !cluster.isRunning(member));
    healEach(isPause ? cluster::resume : cluster::start);
  }

  @Override
  public String describe() {
    return names() + " " + manner.name().toLowerCase(Locale.ROOT);
  }
}
