package io.leasehold.core.command;

/**
 * Identifies the client of a logged command by its user and address.
 *
 * @param user name of the authenticated user; empty when there is none
 * @param address where the client connected from; empty when it is not known
 */
public record ClientIdentity(String user, String address) {
  /** Stands for no client, or for one that is not known: it has no permissions. */
  public static final ClientIdentity NONE = new ClientIdentity("", "");

  /** Stands for a member acting on its own behalf, which needs no permissions. */
  public static final ClientIdentity MEMBER = new ClientIdentity("", "member");

  /** Returns the address without the port. */
  public String host() {
    int colon = address.lastIndexOf(':');
    return colon < 0 ? address : address.substring(0, colon);
  }
}
