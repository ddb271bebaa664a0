package io.leasehold.server.route;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.server.memory.PendingRequestMemory;
import io.leasehold.server.memory.PendingRequestMemory.Priority;
import org.jspecify.annotations.Nullable;

/**
 * Holds the router's in-flight requests in order of deadline, so that it can time them out. Nearly
 * all have the same timeout, so a new one belongs at or near the end. Any thread; each call holds
 * the lock for a few writes.
 */
final class DeadlineList {
  private final PendingRequestMemory memory;

  @GuardedBy("this")
  private @Nullable RoutedRequest first;

  @GuardedBy("this")
  private @Nullable RoutedRequest last;

  @GuardedBy("this")
  private int size;

  DeadlineList(PendingRequestMemory memory) {
    this.memory = memory;
  }

  /** Adds a request, or returns false when there is no room for it. */
  synchronized boolean add(RoutedRequest request) {
    Priority priority = request.isLarge() ? Priority.LARGE_WRITE : Priority.SMALL_ROUTED;
    if (!memory.tryTake(bytesOf(request), priority)) {
      return false;
    }
    insert(request);
    return true;
  }

  /** Adds a request that was due with a later deadline, or returns false if it has completed. */
  synchronized boolean addAgain(RoutedRequest request, long deadlineNanos) {
    if (request.isCompleted()) {
      return false;
    }
    request.deadlineNanos = deadlineNanos;
    memory.take(bytesOf(request));
    insert(request);
    return true;
  }

  @GuardedBy("this")
  private void insert(RoutedRequest request) {
    RoutedRequest before = last;
    while (before != null && before.deadlineNanos - request.deadlineNanos > 0) {
      before = before.earlier;
    }
    RoutedRequest after = before == null ? first : before.later;
    request.earlier = before;
    request.later = after;
    request.isListed = true;
    if (before == null) {
      first = request;
    } else {
      before.later = request;
    }
    if (after == null) {
      last = request;
    } else {
      after.earlier = request;
    }
    size += request.size();
  }

  /** Removes a request, if it is listed. */
  synchronized void remove(RoutedRequest request) {
    if (!request.isListed) {
      return;
    }
    RoutedRequest before = request.earlier;
    RoutedRequest after = request.later;
    if (before == null) {
      first = after;
    } else {
      before.later = after;
    }
    if (after == null) {
      last = before;
    } else {
      after.earlier = before;
    }
    request.isListed = false;
    request.earlier = null;
    request.later = null;
    size -= request.size();
    memory.release(bytesOf(request));
  }

  private static long bytesOf(RoutedRequest request) {
    return (long) request.weight() * RequestRouter.REQUEST_BYTES;
  }

  /** Removes and returns the first request whose deadline has passed, if there is one. */
  synchronized @Nullable RoutedRequest pollDue(long nowNanos) {
    RoutedRequest request = first;
    if (request == null || nowNanos - request.deadlineNanos < 0) {
      return null;
    }
    remove(request);
    return request;
  }

  /** Removes and returns the first request. */
  synchronized @Nullable RoutedRequest poll() {
    RoutedRequest request = first;
    if (request != null) {
      remove(request);
    }
    return request;
  }

  synchronized int size() {
    return size;
  }
}
