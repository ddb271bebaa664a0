package io.leasehold.server.insight.holders;

import io.leasehold.raft.proto.v1.RememberRequest;
import io.leasehold.raft.proto.v1.RememberResponse;
import io.leasehold.server.contact.LastRenewal;
import io.leasehold.server.contact.LastRenewals;
import io.leasehold.server.insight.peers.PeerFanOut;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends other members the last renewal and connection state of each expired lease, so that they can
 * explain the expiry if this member is down. Confined to one thread.
 */
final class LastRenewalBroadcaster {
  /** Just longer than a client has to answer a probe. */
  private static final long DELAY_MILLIS = 1100;

  private static final Logger LOG = LoggerFactory.getLogger(LastRenewalBroadcaster.class);

  private final LastRenewals renewals;
  private final PeerFanOut peers;
  private final ScheduledExecutorService thread;
  private boolean isScheduled;

  /**
   * @param thread the thread that this object is confined to
   */
  LastRenewalBroadcaster(LastRenewals renewals, PeerFanOut peers, ScheduledExecutorService thread) {

    this.renewals = renewals;
    this.peers = peers;
    this.thread = thread;
  }

  /** Schedules a report to the other members, since leases may have expired. */
  void expired() {
    if (isScheduled || !renewals.hasExpired()) {
      return;
    }
    try {
      var unused = thread.schedule(this::share, DELAY_MILLIS, TimeUnit.MILLISECONDS);
      isScheduled = true;
    } catch (RejectedExecutionException e) {
      LOG.debug("the member is stopping; last renewals are no longer shared", e);
    }
  }

  private void share() {
    isScheduled = false;
    List<LastRenewal> expired = renewals.takeExpired();
    if (!expired.isEmpty()) {
      RememberRequest.Builder request = RememberRequest.newBuilder();
      expired.forEach(
          renewal ->
              request.addContacts(
                  LastRenewalMessages.record(renewal).toBuilder().setMember(peers.ownName())));
      peers.<RememberResponse>ask(
          (stub, observer) -> stub.remember(request.build(), observer),
          answers -> LOG.debug("{} were not notified of expired leases", answers.silent()));
    }
    expired();
  }
}
