package io.leasehold.server.lock;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.grpc.Status;
import io.leasehold.api.v1.HandOverRequest;
import io.leasehold.api.v1.HandOverResponse;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.HandOverRecord;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyView;
import io.leasehold.core.key.LockKey;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.core.text.Words;
import io.leasehold.server.auth.Caller;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.call.PendingCall;
import io.leasehold.server.keys.HandOverMessages;
import io.leasehold.server.keys.KeyMessages;
import io.leasehold.server.keys.KeyRequestPermissions;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Serves one call of HandOver: finds the holder and the waiter that it names, and proposes the
 * request. Any thread.
 */
final class HandOverCall {
  private static final int TEXT_BYTES_MAX = 256;
  private static final int LEASE_KEYS_MAX = 100;

  /** The waiters that a refusal names. */
  private static final int NAMED_MAX = 5;

  private static final String READ_WRITE_LOCK =
      "this name is taken as a read-write lock, whose holders cannot be asked to hand over";

  private final LockContext context;
  private final Caller caller;
  private final HandOverRequest request;
  private final PendingCall<HandOverResponse> call;
  private final KeyAccess keys;
  private final KeyBounds queue;

  private @Nullable VersionedKeyValue holder;
  private boolean hasReadWriteLock;
  private final List<VersionedKeyValue> named = new ArrayList<>();

  HandOverCall(
      LockContext context,
      Caller caller,
      HandOverRequest request,
      PendingCall<HandOverResponse> call) {
    this.context = context;
    this.caller = caller;
    this.request = request;
    this.call = call;
    this.keys = context.keysOf().apply(caller);
    this.queue = KeyRequestPermissions.below(request.getName());
  }

  void begin() {
    EtcdError error = context.proposer().error(request.getSerializedSize());
    String invalid = invalid();
    if (error != null) {
      call.fail(error.status());
    } else if (invalid != null) {
      call.fail(EtcdError.BAD_LOCK_REQUEST.because(invalid));
    } else {
      var unused =
          keys.read(queue, this::propose)
              .whenComplete(
                  (isProposed, failure) -> {
                    if (failure != null) {
                      call.fail(PendingCall.statusOf(PendingCall.cause(failure)));
                    }
                  });
    }
  }

  private @Nullable String invalid() {
    if (request.getName().isEmpty()) {
      return "the name is empty";
    } else if (request.getReasonBytes().size() > TEXT_BYTES_MAX) {
      return "the reason is longer than " + TEXT_BYTES_MAX + " bytes";
    } else if (request.getToken() < 0) {
      return "the token is negative";
    }
    return request.getWithinMillis() < 0 || request.getWithinMillis() > Command.TTL_MAX_MILLIS
        ? "within_millis is negative or too large"
        : null;
  }

  private boolean propose(KeyView view) {
    view.forEach(queue, view.revision(), this::consider);
    VersionedKeyValue asked = holder;
    if (asked == null) {
      return refuse(
          hasReadWriteLock
              ? READ_WRITE_LOCK
              : "nobody holds a lock or leads an election of this name");
    } else if (request.getToken() != 0 && request.getToken() != asked.createRevision()) {
      return refuse(
          "the holder has token " + asked.createRevision() + ", not " + request.getToken());
    }
    String to = Words.shortened(request.getTo(), TEXT_BYTES_MAX);
    if (!to.isEmpty() && named.isEmpty()) {
      return refuse("no waiter has the value, name or lease ID " + to);
    } else if (named.size() > 1) {
      return refuse(
          "several clients match "
              + to
              + "; name one by its lease ID: "
              + named.stream().map(one -> Long.toHexString(one.leaseId())).toList());
    } else if (!named.isEmpty() && named.get(0).key().equals(asked.key())) {
      return refuse(to + " is the holder already");
    }
    int bytes = named.isEmpty() ? 0 : bytesBetween(view, asked, named.get(0));
    if (bytes > 0 && !context.proposer().hasSpaceFor(bytes)) {
      call.fail(EtcdError.NO_SPACE.status());
      return false;
    }
    Command command =
        new Command.HandOver(
            KeyMessages.bytes(request.getName()),
            asked.leaseId(),
            asked.createRevision(),
            named.isEmpty() ? 0 : named.get(0).createRevision(),
            request.getReason(),
            request.getWithinMillis());
    HandOverResponse.Builder response = describe(view, asked);
    context
        .proposer()
        .propose(
            caller,
            command,
            Outcome.HandOverDecided.class,
            decided -> answer(decided, response),
            why -> call.fail(why.status()));
    return true;
  }

  /** Returns the size of the waiters that step back, up to what one request may write. */
  private int bytesBetween(KeyView view, VersionedKeyValue first, VersionedKeyValue next) {
    int[] bytes = {0};
    view.forEach(
        queue,
        view.revision(),
        one -> {
          if (one.createRevision() > first.createRevision()
              && one.createRevision() < next.createRevision()
              && isPlainOrPermit(kindOf(one))) {
            bytes[0] += one.key().length() + one.value().length();
          }
          return bytes[0] < Command.HandOver.VALUE_BYTES_MAX;
        });
    return bytes[0];
  }

  private LockKey.@Nullable Kind kindOf(VersionedKeyValue one) {
    LockKey key = LockKey.of(one);
    return key == null ? null : key.kindIn(KeyMessages.bytes(request.getName()));
  }

  private static boolean isPlainOrPermit(LockKey.@Nullable Kind kind) {
    return kind == LockKey.Kind.EXCLUSIVE || kind == LockKey.Kind.PERMIT;
  }

  private boolean consider(VersionedKeyValue one) {
    LockKey.Kind kind = kindOf(one);
    hasReadWriteLock |= kind == LockKey.Kind.READ || kind == LockKey.Kind.WRITE;
    if (!isPlainOrPermit(kind)) {
      return true;
    }
    if (holder == null || one.createRevision() < holder.createRevision()) {
      holder = one;
    }
    if (named.size() < NAMED_MAX && isNamed(one)) {
      named.add(one.withoutValue());
    }
    return true;
  }

  private boolean isNamed(VersionedKeyValue one) {
    String to = request.getTo();
    return !to.isEmpty()
        && (one.value().equals(ByteArray.utf8(to))
            || to.equals(context.proposer().holderOf(one.leaseId()))
            || to.replaceFirst("^0+", "").equalsIgnoreCase(Long.toHexString(one.leaseId())));
  }

  private HandOverResponse.Builder describe(KeyView view, VersionedKeyValue asked) {
    HandOverResponse.Builder response =
        HandOverResponse.newBuilder()
            .setKey(KeyMessages.field(asked.key()))
            .setLease(asked.leaseId())
            .setToken(asked.createRevision());
    if (request.getWithinMillis() != 0) {
      view.forEachAttached(
          asked.leaseId(),
          key -> {
            if (response.getLeaseKeysCount() == LEASE_KEYS_MAX
                || keys.readRefusal(KeyBounds.single(key)) != null) {
              response.setMoreLeaseKeys(true);
              return response.getLeaseKeysCount() < LEASE_KEYS_MAX;
            }
            response.addLeaseKeys(KeyMessages.field(key));
            return true;
          });
    }
    return response;
  }

  private void answer(Outcome.HandOverDecided decided, HandOverResponse.Builder response) {
    String refusal =
        switch (decided.result()) {
          case DONE -> null;
          case NOT_HELD ->
              hasReadWriteLock
                  ? READ_WRITE_LOCK
                  : "token " + response.getToken() + " no longer holds the lock";
          case NO_SUCH_WAITER -> "the waiter has just left its place in the queue";
          case WAITER_AHEAD ->
              "a client ahead cannot step back: it uses etcd's recipe, or this is a semaphore";
          case TOO_MANY_AHEAD -> "too many waiters are ahead, or their values are too large";
          case NOT_TOLD -> "the holder's client cannot be told, so it cannot be given a deadline";
        };
    HandOverRecord inForce = decided.request();
    if (inForce != null) {
      response.setHandOver(HandOverMessages.pending(inForce));
    }
    if (refusal != null) {
      refuse(refusal);
    } else {
      call.send(
          response
              .setHeader(context.headers().at(decided.revision()))
              .setIsTold(decided.isTold())
              .setSteppedBack(decided.steppedBack())
              .build(),
          () -> {});
    }
  }

  @CanIgnoreReturnValue
  private boolean refuse(String why) {
    Status refusal = EtcdError.HAND_OVER_REFUSED.because(why);
    call.fail(refusal);
    return false;
  }
}
