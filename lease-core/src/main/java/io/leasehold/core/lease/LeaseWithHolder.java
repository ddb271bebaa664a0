package io.leasehold.core.lease;

import org.jspecify.annotations.Nullable;

/**
 * Extends a lease with its holder and the client that last renewed it through this member, at a
 * cost of 8 bytes.
 *
 * <p>A renewal stores a number, and a reference if the client has changed. Neither field is
 * volatile: a reader may see one update slightly before the other.
 */
public final class LeaseWithHolder extends Lease {
  private Contact contact;
  private int renewedAt;

  /**
   * @param holder one object for all leases that it holds
   */
  public LeaseWithHolder(long id, long ttlMillis, long endMillis, Holder holder) {
    super(id, ttlMillis, endMillis);
    this.contact = holder.contact();
  }

  @Override
  public Holder holder() {
    return contact.holder();
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // one object stands for a client
  public void renewed(Renewer by, int at) {
    Contact known = contact;
    if (known.renewer() != by) {
      contact = by.contactOf(known.holder());
    }
    renewedAt = at;
  }

  @Override
  public @Nullable Renewer renewer() {
    return contact.renewer();
  }

  @Override
  public int renewedAt() {
    return renewedAt;
  }
}
