package io.leasehold.jepsen.cluster;

/**
 * Controls one member's lifecycle on any backend. As in {@link FaultCluster}, changes are
 * serialized and queries never wait.
 */
interface ManagedMember {
  int stop();

  void kill();

  void pause();

  void resume();

  boolean isRunning();

  boolean isPaused();

  void onUnexpectedEnd(FaultCluster.UnexpectedEnd listener);
}
