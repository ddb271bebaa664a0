package io.leasehold.harness;

/**
 * Stops, kills, pauses and resumes one member on any backend, and reports unexpected exits. As in
 * its cluster, changes are serialized and queries never wait.
 */
public interface ManagedMember {
  int stop();

  void kill();

  void pause();

  void resume();

  boolean isRunning();

  boolean isPaused();

  void onUnexpectedEnd(ManagedMember.UnexpectedEnd listener);

  /** Listens for unexpected member exits. */
  interface UnexpectedEnd {
    void ended(String member, int exitCode);
  }
}
