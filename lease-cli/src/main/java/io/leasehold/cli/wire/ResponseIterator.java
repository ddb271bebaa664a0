package io.leasehold.cli.wire;

import io.grpc.StatusRuntimeException;
import java.util.Iterator;

/**
 * Iterates over a stream's responses and converts its failures to {@link WireException}. One
 * thread.
 */
final class ResponseIterator<A> implements Iterator<A> {
  private final Iterator<A> answers;

  ResponseIterator(Iterator<A> answers) {
    this.answers = answers;
  }

  @Override
  public boolean hasNext() {
    try {
      return answers.hasNext();
    } catch (StatusRuntimeException e) {
      throw WireException.of(e.getStatus());
    }
  }

  @Override
  public A next() {
    try {
      return answers.next();
    } catch (StatusRuntimeException e) {
      throw WireException.of(e.getStatus());
    }
  }
}
