package io.leasehold.bench.etcd;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.leasehold.bench.wire.Method;

/**
 * Encodes numbered renewal requests for a stream and matches responses to them. Confined to the
 * stream's event loop.
 */
interface RenewalMessages {
  Method method();

  /** How many different messages there are. */
  int count();

  /** Returns the request with this zero-based number. */
  byte[] request(int number);

  /** Decodes a response and returns the number of its request. */
  int readAnswer(ByteBuf in, int begin, int length);

  /** Whether the last decoded response renewed all requested leases. */
  boolean isRenewed();
}
