package io.leasehold.raft;

/** Holds the advice that several error messages end with. */
public final class Remedies {
  /** For a member whose files are lost or damaged. */
  public static final String LOST_DATA =
      ". If a file was only moved or compressed, put it back. If the other members form a majority, move the"
          + " data directory aside and start the member once with --replace-member. Otherwise keep the"
          + " directory, and run leasectl recover or restore a backup";

  private Remedies() {}
}
