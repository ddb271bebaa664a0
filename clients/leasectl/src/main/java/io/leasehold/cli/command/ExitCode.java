package io.leasehold.cli.command;

/**
 * Defines the exit codes. They match etcdctl's where it has them, and {@code timeout}'s for locks.
 */
public enum ExitCode {
  OK(0, "success"),
  FAILED(
      1,
      "the request was refused, the cluster is unreachable or unhealthy, or a command or flag is unknown"),
  NOT_RENEWED(2, "a lease could not be renewed"),
  BAD_INPUT(3, "standard input is not a valid transaction or watch request"),
  NOT_SUPPORTED(4, "the output format, sort order or consistency is not supported"),
  ENDED(5, "the cluster cancelled a watch"),
  NOT_ACQUIRED(
      124, "`lock`: the lock was not acquired within `--wait`, so the command did not run"),
  LOST(
      125,
      "`lock`: the lock was lost, and the command was terminated; `elect`: leadership"
          + " was lost or handed over"),
  CANNOT_RUN(126, "`lock`: the command was found but cannot be run"),
  NOT_FOUND(127, "`lock`: the command was not found"),
  BAD_ARGUMENTS(128, "missing, extra or malformed arguments");

  private final int number;
  private final String about;

  ExitCode(int number, String about) {
    this.number = number;
    this.about = about;
  }

  public int number() {
    return number;
  }

  /** Says when a run ends so. */
  public String about() {
    return about;
  }
}
