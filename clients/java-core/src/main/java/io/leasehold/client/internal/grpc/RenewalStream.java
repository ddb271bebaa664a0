package io.leasehold.client.internal.grpc;

import io.grpc.Status;
import io.leasehold.client.internal.keepalive.KeepAliveEngine;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams renewals over gRPC, in batches if the member supports them, otherwise one by one as in
 * etcd. If a member rejects batches, single renewals follow on the same connection one round trip
 * later. Support is probed again after that stream ends, because another server may answer at the
 * same address. Confined to the owner thread.
 */
public final class RenewalStream implements KeepAliveEngine.Stream {
  private static final Logger LOG = LoggerFactory.getLogger(RenewalStream.class);

  private final Endpoints endpoints;
  private final Executor owner;
  private final Set<Endpoint> withoutBatches = new HashSet<>();
  private @Nullable KeepAliveEngine engine;
  private @Nullable Endpoint endpoint;
  private @Nullable RenewalCall<?, ?> call;

  /** The call in use and the retired ones, by number. The engine bounds them. */
  private final Map<Long, RenewalCall<?, ?>> open = new HashMap<>();

  private long lastNumber;
  private boolean isRetired;

  public RenewalStream(Endpoints endpoints, Executor owner) {
    this.endpoints = endpoints;
    this.owner = owner;
  }

  /** Sets the stream's listener. Must be called before the first stream opens. */
  public void reportTo(KeepAliveEngine hearer) {
    engine = hearer;
  }

  private KeepAliveEngine engine() {
    if (engine == null) {
      throw new IllegalStateException("the renewal stream has no listener");
    }
    return engine;
  }

  @Override
  public void open(long number, boolean isElsewhere) {
    if (isRetired && endpoint != null) {
      endpoints.leave(endpoint);
    } else if (isElsewhere && endpoint != null) {
      endpoints.avoid(endpoint);
    }
    isRetired = false;
    lastNumber = number;
    endpoint = endpoints.current();
    boolean isInBatches = !withoutBatches.contains(endpoint);
    Fate fate = new Fate(number, endpoint, isInBatches);
    call =
        isInBatches
            ? new BatchRenewals(endpoint, owner, fate, engine(), number)
            : new SingleRenewals(endpoint, owner, fate, engine(), number);
    open.put(number, call);
    call.start();
  }

  @Override
  public boolean isReady() {
    return call != null && call.isReady();
  }

  @Override
  public void renew(long leaseId, long ttlNanos) {
    if (call != null) {
      call.renew(leaseId, ttlNanos);
    }
  }

  @Override
  public void flush() {
    if (call != null) {
      call.flush();
    }
  }

  @Override
  public void retire() {
    isRetired = true;
  }

  @Override
  public void resume(long number) {
    call = Objects.requireNonNull(open.get(number));
    endpoint = call.endpoint;
    lastNumber = number;
    isRetired = false;
  }

  @Override
  public void close(long number) {
    RenewalCall<?, ?> closed = open.remove(number);
    if (closed != null) {
      closed.cancel();
    }
  }

  /** What becomes of one call. */
  private final class Fate implements RenewalCall.Hearer {
    private final long number;
    private final Endpoint member;
    private final boolean isInBatches;

    Fate(long number, Endpoint member, boolean isInBatches) {
      this.number = number;
      this.member = member;
      this.isInBatches = isInBatches;
    }

    @Override
    public void writable() {
      engine().writable(number);
    }

    @Override
    public void responded() {
      if (number != lastNumber || isRetired) {
        endpoints.respondedLate();
      }
    }

    @Override
    public void ended(Status status) {
      if (open.remove(number) == null) {
        return;
      }
      LOG.debug("the stream of renewals to {} ended: {}", member.address(), status);
      if (isInBatches && isRefusal(status)) {
        withoutBatches.add(member);
        engine().unsupported(number);
      } else {
        withoutBatches.remove(member);
        engine().ended(number);
      }
    }

    /** UNIMPLEMENTED from a server without batches, or the error of a proxy in front of it. */
    private boolean isRefusal(Status status) {
      return !status.isOk() && !Failures.isTransient(status);
    }
  }
}
