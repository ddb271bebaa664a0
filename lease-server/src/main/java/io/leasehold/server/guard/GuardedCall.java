package io.leasehold.server.guard;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.SynchronizationContext;
import io.leasehold.server.auth.Caller;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.call.ExceptionInterceptor;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes a call to its service only while it is authorized. A denial is rechecked after a read
 * barrier, since a user or permission may just have been added through another member. The call
 * waits meanwhile.
 *
 * <p>Events arrive on the call's event loop, and deferred work resumes there.
 */
final class GuardedCall<Q, A> extends ServerCall.Listener<Q> {
  private static final Logger LOG = LoggerFactory.getLogger(GuardedCall.class);

  /** Authenticates the caller and authorizes the requests of a call. */
  interface Decisions {
    /** Returns the caller, or null if the token is invalid. */
    @Nullable Caller caller();

    /** Returns why a request is refused, or null. */
    @Nullable EtcdError refusal(Caller caller, Object request);

    /** Calls back after a read barrier, or reports why it failed. */
    void whenCaughtUp(Runnable passed, java.util.function.Consumer<EtcdError> failed);
  }

  private final Decisions decisions;
  private final ServerCall<Q, A> call;
  private final RefusableCall<Q, A> responses;
  private final Metadata metadata;
  private final ServerCallHandler<Q, A> next;
  private final Executor loop;
  private final Context context = Context.current();
  private final SynchronizationContext events =
      new SynchronizationContext((thread, failure) -> failed(failure));

  /* Used in the synchronization context alone. */

  private Caller caller = Caller.UNKNOWN;
  private ServerCall.@Nullable Listener<Q> service;

  /** The request of a single-request call, authorized just before the service acts. */
  private @Nullable Q request;

  private final Queue<Runnable> waiting = new ArrayDeque<>();
  private boolean isWaiting;
  private boolean isClosed;

  /**
   * @param loop runs tasks on the event loop of the call
   */
  GuardedCall(
      Decisions decisions,
      ServerCall<Q, A> call,
      Metadata metadata,
      ServerCallHandler<Q, A> next,
      Executor loop) {
    this.decisions = decisions;
    this.call = call;
    this.responses = new RefusableCall<>(call);
    this.metadata = metadata;
    this.next = next;
    this.loop = loop;
  }

  /**
   * @param mustCatchUp whether the call must wait for a read barrier before it is authenticated
   */
  void begin(boolean mustCatchUp) {
    events.execute(
        () -> {
          Caller found = mustCatchUp ? null : decisions.caller();
          if (found != null) {
            start(found);
          } else {
            afterCatchingUp(this::beginAgain);
          }
        });
  }

  private void beginAgain() {
    Caller found = decisions.caller();
    if (found == null) {
      refuse(EtcdError.INVALID_TOKEN);
    } else {
      start(found);
    }
  }

  private void start(Caller found) {
    caller = found;
    if (call instanceof AuditedCall<Q, A> audited) {
      audited.isFrom(found);
    }
    service = Contexts.interceptCall(found.inContext(context), responses, metadata, next);
  }

  @Override
  public void onMessage(Q message) {
    inOrder(() -> take(message));
  }

  private void take(Q message) {
    if (call instanceof AuditedCall<Q, A> audited) {
      audited.asks(message);
    }
    Q earlier = request;
    if (!AccessInterceptor.sendsOneRequest(call)) {
      decide(message, () -> pass(listener -> listener.onMessage(message)));
    } else {
      request = message;
      if (earlier != null) {
        pass(listener -> listener.onMessage(earlier)); // the service refuses more than one
      }
    }
  }

  private void decide(Q message, Runnable allowed) {
    EtcdError first = decisions.refusal(caller, message);
    if (first == null) {
      allowed.run();
    } else if (first == EtcdError.REQUEST_LIMIT) {
      refuse(first); // no other member knows better
    } else {
      afterCatchingUp(
          () -> {
            EtcdError refusal = decisions.refusal(caller, message);
            if (refusal == null) {
              allowed.run();
            } else {
              refuse(refusal);
            }
          });
    }
  }

  @Override
  public void onHalfClose() {
    inOrder(this::act);
  }

  private void act() {
    Q asked = request;
    request = null;
    if (asked == null) {
      pass(ServerCall.Listener::onHalfClose);
    } else {
      decide(
          asked,
          () -> {
            pass(listener -> listener.onMessage(asked));
            pass(ServerCall.Listener::onHalfClose);
          });
    }
  }

  @Override
  public void onReady() {
    inOrder(() -> pass(ServerCall.Listener::onReady));
  }

  @Override
  public void onCancel() {
    over(ServerCall.Listener::onCancel);
  }

  @Override
  public void onComplete() {
    over(ServerCall.Listener::onComplete);
  }

  /** Drops the queued events, and passes on the end of the call. */
  private void over(java.util.function.Consumer<ServerCall.Listener<Q>> event) {
    events.execute(
        () -> {
          waiting.clear();
          isClosed = true;
          pass(event);
        });
  }

  private void pass(java.util.function.Consumer<ServerCall.Listener<Q>> event) {
    ServerCall.Listener<Q> listener = service;
    if (listener != null) {
      event.accept(listener);
    }
  }

  private void inOrder(Runnable event) {
    events.execute(
        () -> {
          if (isWaiting) {
            waiting.add(event);
          } else if (!isClosed) {
            event.run();
          }
        });
  }

  private void afterCatchingUp(Runnable then) {
    isWaiting = true;
    decisions.whenCaughtUp(
        () -> loop.execute(() -> events.execute(() -> goOn(then))),
        error -> loop.execute(() -> events.execute(() -> refuse(error))));
  }

  private void goOn(Runnable then) {
    isWaiting = false;
    if (isClosed) {
      return;
    }
    then.run();
    while (!isWaiting && !isClosed && !waiting.isEmpty()) {
      waiting.remove().run();
    }
  }

  private void refuse(EtcdError error) {
    if (!isClosed) {
      isClosed = true;
      waiting.clear();
      responses.close(error.status(), new Metadata());
    }
  }

  private void failed(Throwable failure) {
    LOG.error("{} failed unexpectedly", call.getMethodDescriptor().getFullMethodName(), failure);
    responses.close(ExceptionInterceptor.INTERNAL, new Metadata());
  }
}
