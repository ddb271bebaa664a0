package io.leasehold.server.memory;

import java.util.concurrent.Executor;

/** Reports how the answers of one call leave this member, and aborts the call. */
public interface CallTransport {
  /** Returns the event loop of the call's connection. */
  Executor loop();

  /** Returns a number that changes while the client receives bytes. On the event loop. */
  long progress();

  /**
   * Ends a call that makes no progress, and frees its buffers. On the event loop.
   *
   * @param isRepeatable false if the call may have had an effect
   */
  void abort(boolean isRepeatable);

  /** Estimates the buffer for a message of this protobuf size. Any thread. */
  default long expectedBytes(long messageBytes) {
    return messageBytes;
  }

  /** Returns the buffer size of the message that the calling thread has just sent. */
  default long encodedBytes(long messageBytes) {
    return messageBytes;
  }
}
