package io.leasehold.core.lease;

import io.leasehold.core.auth.User;
import io.leasehold.core.command.Description;

/**
 * Identifies the client that was granted a lease: its user, its host, and the name and labels that
 * it sent.
 *
 * <p>Immutable. One object serves all leases of a client, since there may be millions.
 */
public final class Holder {
  /** Stands for an unknown holder. */
  public static final Holder UNKNOWN = new Holder("", User.NO_ID, "", Description.NONE);

  private final String user;
  private final long userId;
  private final String host;
  private final Description description;
  private final boolean isForOneLock;
  private final int hash;

  /** For leases that were not renewed through this member. */
  private final Contact contact = new Contact(this, null);

  /**
   * @param user name of the user that the lease belongs to; empty for none, or when it is not on
   *     record
   * @param userId ID of that user, which owns the lease; {@link User#NO_ID} for none
   * @param host address that the grant was requested from, without the port; empty when unknown
   */
  public Holder(String user, long userId, String host, Description description) {
    this(user, userId, host, description, false);
  }

  private Holder(
      String user, long userId, String host, Description description, boolean isForOneLock) {
    this.isForOneLock = isForOneLock;
    this.user = user;
    this.userId = userId;
    this.host = host;
    this.description = description;
    // Members compare this hash, so it uses nothing that differs between JVMs.
    this.hash =
        ((user.hashCode() * 31 + Long.hashCode(userId)) * 31 + host.hashCode()) * 31 * 31
            + description.name().hashCode() * 31
            + description.labels().hashCode()
            + (isForOneLock ? 1 : 0);
  }

  /** Returns a holder known only by its user ID. */
  public static Holder ofUser(long userId) {
    return userId == User.NO_ID ? UNKNOWN : new Holder("", userId, "", Description.NONE);
  }

  /** Returns the holder of a lease that came with a lock, and ends with its release. */
  public Holder forOneLock() {
    return new Holder(user, userId, host, description, true);
  }

  public boolean isForOneLock() {
    return isForOneLock;
  }

  /** Returns the user name, for display: a later user may have the same name. */
  public String user() {
    return user;
  }

  /** Returns the ID of the user that owns the lease; {@link User#NO_ID} for none. */
  public long userId() {
    return userId;
  }

  public String host() {
    return host;
  }

  public Description description() {
    return description;
  }

  Contact contact() {
    return contact;
  }

  /** Returns whether at most the user ID is recorded. */
  public boolean isOnlyUserId() {
    return user.isEmpty() && host.isEmpty() && description.isEmpty() && !isForOneLock;
  }

  @Override
  public boolean equals(Object other) {
    return this == other
        || (other instanceof Holder that
            && hash == that.hash
            && userId == that.userId
            && isForOneLock == that.isForOneLock
            && user.equals(that.user)
            && host.equals(that.host)
            && description.equals(that.description));
  }

  /** Returns a hash that is the same on all members. */
  @Override
  public int hashCode() {
    return hash;
  }

  @Override
  public String toString() {
    return "Holder[" + user + " " + userId + " " + host + " " + description + "]";
  }
}
