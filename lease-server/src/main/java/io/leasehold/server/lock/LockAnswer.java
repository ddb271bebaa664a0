package io.leasehold.server.lock;

import io.grpc.Status;
import io.leasehold.api.v1.LockStatus;

/** Receives the answers to one request of the service Locks. Any thread; must not block. */
interface LockAnswer {
  /** Sends a status that was true at the revision. */
  void send(LockStatus.Builder status, long revision);

  /** Sends an error, with the key, the token and the attempt as far as they are known. */
  void fail(LockStatus.Builder about, Status why);
}
