package io.leasehold.bench.etcd;

import io.leasehold.bench.load.Lane;
import io.leasehold.bench.wire.Method;
import io.leasehold.bench.wire.ReconnectingLink;
import java.util.function.LongFunction;

/** Generates benchmark load by calling one unary method repeatedly, one call at a time. */
public final class UnaryLane extends Lane {
  private final ReconnectingLink link;
  private final Method method;
  private final Tickets tickets;
  private final LongFunction<byte[]> requests;

  /**
   * @param tickets numbers its calls; shared by lanes that work on the same task
   * @param requests builds the request for a number
   */
  public UnaryLane(
      ReconnectingLink link, Method method, Tickets tickets, LongFunction<byte[]> requests) {
    super(link.eventLoop());
    this.link = link;
    this.method = method;
    this.tickets = tickets;
    this.requests = requests;
  }

  @Override
  protected boolean begin(long nowNanos) {
    long ticket = tickets.next();
    if (ticket < 0) {
      return false;
    }
    call(link, method, requests.apply(ticket), (answer, atNanos) -> done(atNanos));
    return true;
  }
}
