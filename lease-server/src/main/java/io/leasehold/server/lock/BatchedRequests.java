package io.leasehold.server.lock;

import io.grpc.Status;
import io.leasehold.api.v1.LockRequest;
import io.leasehold.api.v1.LockRequests;
import io.leasehold.api.v1.LockResponse;
import io.leasehold.api.v1.LockStatus;
import io.leasehold.api.v1.ReleaseRequest;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.Description;
import io.leasehold.core.state.CommandPermissions;
import io.leasehold.server.auth.Caller;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.keys.KeyRequestPermissions;
import io.leasehold.server.lease.HolderInterceptor;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks, authorizes, proposes and audits the acquires and releases of an Exchange stream or a
 * Batch call. Create it in the call's context. Any thread.
 */
final class BatchedRequests {
  static final int REQUESTS_MAX = 4096;

  private final LockContext context;
  private final Caller caller = Caller.current();
  private final Description holder = HolderInterceptor.current();
  private final StreamGuard guard;

  BatchedRequests(LockContext context) {
    this.context = context;
    this.guard = new StreamGuard(context, caller);
  }

  /** Returns why a batch is refused as a whole; null if it is not. */
  @Nullable Status refusal(LockRequests batch) {
    EtcdError noUser = guard.refusalOfTheUser();
    if (noUser != null) {
      return noUser.status();
    }
    return batch.getRequestsCount() > REQUESTS_MAX
        ? EtcdError.BAD_LOCK_REQUEST.because("a batch has at most " + REQUESTS_MAX + " requests")
        : null;
  }

  /**
   * Serves one request.
   *
   * @param answered takes the first answer
   * @param later takes what follows it, for an acquire
   * @param created takes an acquisition before it is proposed
   */
  void serve(
      LockRequest request,
      Consumer<LockResponse.Builder> answered,
      LockStream.@Nullable Request later,
      Consumer<Acquisition> created) {
    LockAnswer first = new FirstAnswer(request, answered);
    if (request.hasAcquire()) {
      Command.Acquire command = context.proposer().check(request.getAcquire(), holder, true, first);
      if (command != null) {
        Acquisition acquisition =
            new Acquisition(context, caller, command, request.getAcquire(), first, later);
        created.accept(acquisition);
        guard.authorize(first, "Acquire", () -> CommandPermissions.of(command), acquisition::begin);
      }
    } else if (request.hasRelease()) {
      ReleaseRequest release = request.getRelease();
      guard.authorize(
          first,
          "Release",
          () -> KeyRequestPermissions.readAndWrite(release.getKey()),
          () -> context.proposer().release(caller, release, first));
    } else {
      first.fail(
          LockStatus.newBuilder(),
          EtcdError.BAD_LOCK_REQUEST.because("it is empty, or of an unknown kind"));
    }
  }

  LockResponse.Builder response(long id, LockStatus.Builder status, long revision) {
    if (revision > 0) {
      status.setHeader(context.headers().at(revision));
    }
    return LockResponse.newBuilder().setId(id).setStatus(status);
  }

  LockResponse.Builder error(long id, LockStatus.Builder about, Status why) {
    return response(id, about, 0)
        .setErrorCode(why.getCode().value())
        .setError(Objects.toString(why.getDescription(), ""));
  }

  private final class FirstAnswer implements LockAnswer {
    private final LockRequest asked;
    private final Consumer<LockResponse.Builder> answered;

    FirstAnswer(LockRequest asked, Consumer<LockResponse.Builder> answered) {
      this.asked = asked;
      this.answered = answered;
    }

    @Override
    public void send(LockStatus.Builder status, long revision) {
      audit(revision, Status.OK);
      answered.accept(response(asked.getId(), status, revision));
    }

    @Override
    public void fail(LockStatus.Builder about, Status why) {
      audit(0, why);
      answered.accept(error(asked.getId(), about, why));
    }

    private void audit(long revision, Status result) {
      guard.audit(
          asked.hasAcquire() ? "Acquire" : "Release",
          () -> LockMessages.describe(asked),
          revision,
          result);
    }
  }
}
