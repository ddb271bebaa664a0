package io.leasehold.server.lock;

import io.grpc.Status;
import io.leasehold.api.v1.LockStatus;

/** Receives the answers to one request of the service Locks. Any thread; must not block. */
interface LockAnswer {
  /**
   * @param revision one at which the status was true
   */
  void send(LockStatus.Builder status, long revision);

  /**
   * @param about the key, the token and the attempt, as far as they are known
   */
  void fail(LockStatus.Builder about, Status why);
}
