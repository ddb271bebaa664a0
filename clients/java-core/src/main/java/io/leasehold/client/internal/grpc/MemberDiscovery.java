package io.leasehold.client.internal.grpc;

import io.leasehold.api.etcdserverpb.ClusterGrpc;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.Member;
import io.leasehold.api.etcdserverpb.MemberListRequest;
import io.leasehold.api.etcdserverpb.MemberListResponse;
import io.leasehold.api.etcdserverpb.ResponseHeader;
import io.leasehold.api.etcdserverpb.StatusRequest;
import io.leasehold.client.internal.Owner;
import io.leasehold.client.internal.time.JitterSource;
import io.leasehold.client.internal.time.MonotonicClock;
import io.leasehold.net.Address;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Discovers members that are not among the configured endpoints, so that the client survives the
 * replacement of all configured members.
 *
 * <p>It requests the member list shortly after the first request, after each failure of an endpoint
 * and once a minute. It uses an advertised address only after the member there has answered with
 * the expected ID: from the client's host the address may lead elsewhere. Confined to the owner
 * thread.
 */
public final class MemberDiscovery {
  private static final Logger LOG = LoggerFactory.getLogger(MemberDiscovery.class);

  private static final long FIRST_LOOK_NANOS = Duration.ofSeconds(5).toNanos();
  private static final long LOOK_NANOS = Duration.ofMinutes(1).toNanos();

  /** By then the client uses another endpoint, which knows of removed members. */
  private static final long LOOK_AFTER_LOSS_NANOS = Duration.ofSeconds(1).toNanos();

  private final Calls calls;
  private final Endpoints endpoints;
  private final Owner owner;
  private final MonotonicClock clock;
  private final JitterSource random;
  private final Set<String> underTest = new HashSet<>();
  private @Nullable Future<?> nextLook;

  public MemberDiscovery(
      Calls calls, Endpoints endpoints, Owner owner, MonotonicClock clock, JitterSource random) {
    this.calls = calls;
    this.endpoints = endpoints;
    this.owner = owner;
    this.clock = clock;
    this.random = random;
  }

  /** Starts with the first request of the client. */
  public void start() {
    endpoints.whenFirstUsed(() -> owner.execute(() -> lookIn(FIRST_LOOK_NANOS)));
    endpoints.whenLeft(left -> owner.execute(() -> lookIn(LOOK_AFTER_LOSS_NANOS)));
  }

  private void lookIn(long nanos) {
    if (nextLook != null) {
      nextLook.cancel(false);
    }
    // Spreads the requests of clients that lost the same member.
    long spreadNanos = (long) (nanos * (0.5 + random.nextShare() / 2));
    nextLook = owner.executeAt(clock.nanoTime() + spreadNanos, this::look);
  }

  private void look() {
    lookIn(LOOK_NANOS);
    var unused =
        calls
            .callAt(
                endpoints.current(),
                ClusterGrpc.getMemberListMethod(),
                MemberListRequest.getDefaultInstance())
            .whenComplete(
                (answer, failure) -> {
                  if (failure == null) {
                    owner.execute(() -> heard(answer));
                  } else {
                    LOG.debug("cannot list the members", failure);
                  }
                });
  }

  private void heard(MemberListResponse answer) {
    Map<String, Long> members = new HashMap<>();
    for (Member member : answer.getMembersList()) {
      if (!member.getIsLearner()) {
        for (String url : member.getClientURLsList()) {
          String address = address(url);
          if (address != null) {
            members.put(address, member.getID());
          }
        }
      }
    }
    if (members.isEmpty()) {
      return;
    }
    endpoints.retainDiscovered(members.keySet());
    members.forEach(
        (address, memberId) -> {
          if (!endpoints.isKnown(address) && underTest.add(address)) {
            test(address, answer.getHeader().getClusterId(), memberId);
          }
        });
  }

  /** Returns the host and port of a URL; null if it has none. */
  private static @Nullable String address(String url) {
    try {
      return Address.parseEndpoint(url).hostAndPort();
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  private void test(String address, long clusterId, long memberId) {
    Endpoint candidate = endpoints.candidate(address);
    CompletableFuture<ResponseHeader> answered =
        calls
            .callAt(
                candidate, MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance())
            .thenApply(status -> status.getHeader());
    var unused =
        answered.whenComplete(
            (header, failure) -> {
              boolean isMeant =
                  failure == null
                      && header.getClusterId() == clusterId
                      && header.getMemberId() == memberId;
              LOG.debug("{} is a member: {}", address, isMeant, failure);
              endpoints.judge(candidate, isMeant);
              owner.execute(() -> underTest.remove(address));
            });
  }
}
