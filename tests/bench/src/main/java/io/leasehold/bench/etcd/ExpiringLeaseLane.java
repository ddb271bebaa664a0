package io.leasehold.bench.etcd;

import io.leasehold.api.etcdserverpb.LeaseGrantRequest;
import io.leasehold.api.etcdserverpb.LeaseGrantResponse;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.bench.load.Lane;
import io.leasehold.bench.wire.ReconnectingLink;
import java.util.function.LongUnaryOperator;

/**
 * Generates benchmark load by granting leases that are left to expire, and attaches keys to a
 * sample so that {@link LeaseEnds} can time the expiry.
 */
public final class ExpiringLeaseLane extends Lane {
  private final ReconnectingLink link;
  private final Tickets tickets;
  private final LeaseRange leases;
  private final LongUnaryOperator ttlSeconds;
  private final LeaseEnds ends;

  /**
   * @param ttlSeconds the TTL of a lease granted at a moment in nanoseconds
   */
  public ExpiringLeaseLane(
      ReconnectingLink link,
      Tickets tickets,
      LeaseRange leases,
      LongUnaryOperator ttlSeconds,
      LeaseEnds ends) {
    super(link.eventLoop());
    this.link = link;
    this.tickets = tickets;
    this.leases = leases;
    this.ttlSeconds = ttlSeconds;
    this.ends = ends;
  }

  @Override
  protected boolean begin(long nowNanos) {
    int index = (int) tickets.next();
    if (index < 0) {
      return false;
    }
    byte[] request =
        LeaseGrantRequest.newBuilder()
            .setID(leases.id(index))
            .setTTL(ttlSeconds.applyAsLong(nowNanos))
            .build()
            .toByteArray();
    call(
        link,
        EtcdMethods.GRANT,
        request,
        (answer, atNanos) -> {
          long ttl = EtcdMethods.parse(LeaseGrantResponse.parser(), answer).getTTL();
          ends.granted(index, ttl, nowNanos);
          attachKey(index, atNanos);
        });
    return true;
  }

  private void attachKey(int index, long nowNanos) {
    if (!ends.isSeen(index)) {
      done(nowNanos);
      return;
    }
    byte[] put =
        PutRequest.newBuilder()
            .setKey(ends.key(index))
            .setLease(leases.id(index))
            .build()
            .toByteArray();
    call(link, EtcdMethods.PUT, put, (answer, atNanos) -> done(atNanos));
  }
}
