package io.leasehold.spring.integration;

/** Rethrows an exception whose checked type is known only at the call site. */
final class Rethrown {
  private Rethrown() {}

  /** Throws the given exception; the result lets callers write a throw statement. */
  @SuppressWarnings("unchecked") // erased: nothing is cast
  static <X extends Throwable> RuntimeException as(Throwable thrown) throws X {
    throw (X) thrown;
  }
}
