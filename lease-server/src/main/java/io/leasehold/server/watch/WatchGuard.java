package io.leasehold.server.watch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.api.etcdserverpb.WatchRequest;
import io.leasehold.api.mvccpb.Event;
import io.leasehold.core.auth.AuthMode;
import io.leasehold.core.auth.AuthState;
import io.leasehold.core.auth.RequiredPermission;
import io.leasehold.core.auth.Verb;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.server.auth.AccessChecker;
import io.leasehold.server.auth.AuditLog;
import io.leasehold.server.auth.Caller;
import io.leasehold.server.call.EtcdError;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * Enforces read permissions and the user's watcher limit on one watch stream, and cancels a watcher
 * that has lost permission to read its keys.
 *
 * <p>A client that connected before login was required is asked to reconnect. Watchers are created
 * in the order of the calls; the hub's callbacks arrive on its dispatcher thread.
 */
final class WatchGuard implements WatchSink {
  private static final String REQUEST = "Watch";

  /**
   * A watcher that may receive changes as long as the permissions are those of {@code allowedBy}.
   */
  private static final class Watched {
    private final KeyBounds range;
    private AuthState allowedBy;
    private boolean isForbidden;

    Watched(KeyBounds range, AuthState allowedBy) {
      this.range = range;
      this.allowedBy = allowedBy;
    }
  }

  private final WatchStream stream;
  private final Caller caller;
  private final WatchAccess rules;
  private final AccessChecker access;
  private final WatchSubscriber subscriber;

  /**
   * Watchers that the hub has not answered yet; empty for clients that were not asked to
   * authenticate.
   */
  private final Queue<Watched> asked = new ConcurrentLinkedQueue<>();

  /** Confined to the dispatcher thread. */
  private final Map<Long, Watched> watched = new HashMap<>();

  /** Confined to the dispatcher thread. */
  private boolean isOwnRequest;

  /** Watchers that count against the user's limit. */
  @GuardedBy("this")
  private long counted;

  @GuardedBy("this")
  private boolean isOver;

  WatchGuard(WatchStream stream, Caller caller, WatchAccess rules, WatchHub hub) {
    this.stream = stream;
    this.caller = caller;
    this.rules = rules;
    this.access = rules.access();
    this.subscriber = hub.open(this);
  }

  WatchSubscriber subscriber() {
    return subscriber;
  }

  /** Returns whether this member would refuse a request now; it may be behind. */
  boolean wouldRefuse(WatchRequest request) {
    return caller.isAsked()
        && request.hasCreateRequest()
        && access.readRefusal(caller, WatchStream.range(request.getCreateRequest())) != null;
  }

  void create(long watchId, WatchSpec spec) {
    AuthState auth = access.auth();
    if (auth.mode() == AuthMode.REPORT_ONLY) {
      rules
          .reporter()
          .consider(caller, REQUEST, List.of(new RequiredPermission.Keys(Verb.READ, spec.range())));
    }
    if (!caller.isAsked()) {
      if (isStillWelcome()) {
        subscriber.create(watchId, spec);
      }
      return;
    }
    EtcdError refusal = access.readRefusal(caller, spec.range());
    if (refusal == null && !count(auth)) {
      refusal = EtcdError.WATCHER_LIMIT;
    }
    if (refusal == null) {
      asked.add(new Watched(spec.range(), auth));
      subscriber.create(watchId, spec);
    } else {
      writeDown(spec.range(), refusal);
      subscriber.refuse(
          switch (refusal) {
            case WATCHER_LIMIT -> WatchRefusal.USER_LIMIT;
            case EMPTY_USER_NAME -> WatchRefusal.NO_USER;
            default -> WatchRefusal.NO_PERMISSION;
          });
    }
  }

  /** Audits a refusal here, since the call continues and its final status will not show it. */
  private void writeDown(KeyBounds range, EtcdError refusal) {
    AuditLog log = rules.audit();
    if (log != null) {
      log.refused(caller, REQUEST, AuditLog.nameOf(range), refusal);
    }
  }

  /** Ends the stream of a client that was not asked to authenticate, if login is now required. */
  private boolean isStillWelcome() {
    if (caller.mustLogIn() && access.isOn()) {
      stream.cut(EtcdError.LOG_IN_NOW);
      return false;
    }
    return true;
  }

  private synchronized boolean count(AuthState auth) {
    if (isOver || !rules.rates().watcher(auth, caller.user())) {
      return false;
    }
    counted++;
    return true;
  }

  private synchronized void forget(long watchers) {
    long forgotten = Math.min(watchers, counted);
    counted -= forgotten;
    rules.rates().watchersEnded(caller.user(), forgotten);
  }

  /** The stream has ended. Any thread, any number of times. */
  synchronized void ended() {
    isOver = true;
    forget(counted);
    subscriber.close();
  }

  /* Callbacks from the hub. */

  @Override
  public boolean isReady() {
    return stream.isReady();
  }

  @Override
  public boolean reserve(long bytes) {
    return stream.reserve(bytes);
  }

  @Override
  public void handled() {
    if (isOwnRequest) {
      isOwnRequest = false;
    } else {
      stream.handled();
    }
  }

  @Override
  public void created(long watchId, long revision) {
    Watched created = asked.poll();
    if (created != null) {
      watched.put(watchId, created);
    }
    stream.created(watchId, revision);
  }

  @Override
  public void refused(WatchRefusal why, long revision) {
    boolean isByHub =
        switch (why) {
          case NO_USER, NO_PERMISSION, USER_LIMIT -> false;
          case NEGATIVE_START, DUPLICATE_ID, EMPTY_RANGE, TOO_MANY_WATCHERS, TOO_MANY_STREAMS ->
              true;
        };
    if (isByHub && asked.poll() != null) {
      forget(1);
    }
    stream.refused(why, revision);
  }

  @Override
  public void events(long watchId, long revision, List<Event> events, boolean mayFragment) {
    if (!caller.isAsked()) {
      if (isStillWelcome()) {
        stream.events(watchId, revision, events, mayFragment);
      }
      return;
    }
    Watched watcher = watched.get(watchId);
    if (watcher == null || watcher.isForbidden) {
      stream.dropped(events);
      return;
    }
    EtcdError refusal = refusal(watcher);
    if (refusal == null) {
      stream.events(watchId, revision, events, mayFragment);
    } else {
      watcher.isForbidden = true;
      stream.dropped(events);
      writeDown(watcher.range, refusal);
      stream.forbidden(watchId, revision, refusal);
      subscriber.cancel(watchId);
    }
  }

  private @Nullable EtcdError refusal(Watched watcher) {
    AuthState auth = access.auth();
    if (watcher.allowedBy == auth) {
      return null;
    }
    EtcdError refusal = access.readRefusal(caller, watcher.range);
    if (refusal == null) {
      watcher.allowedBy = auth;
    }
    return refusal;
  }

  @Override
  public void canceled(long watchId, long revision) {
    Watched ended = end(watchId);
    if (ended != null && ended.isForbidden) {
      isOwnRequest = true; // the client knows
    } else {
      stream.canceled(watchId, revision);
    }
  }

  @Override
  public void compacted(long watchId, long revision, long compactedRevision) {
    Watched ended = end(watchId);
    if (ended == null || !ended.isForbidden) {
      stream.compacted(watchId, revision, compactedRevision);
    }
  }

  private @Nullable Watched end(long watchId) {
    Watched ended = watched.remove(watchId);
    if (ended != null) {
      forget(1);
    }
    return ended;
  }

  @Override
  public void progress(long watchId, long revision) {
    stream.progress(watchId, revision);
  }

  @Override
  public void failed() {
    stream.failed();
  }
}
