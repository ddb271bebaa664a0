package io.leasehold.server.route;

import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Receives the result of a request routed to the leader, or the reason why there is none. Called
 * once, from any thread, possibly before the method that was given it returns; must not block.
 */
public interface Reply<T> {
  void answered(T answer);

  void failed(RequestFailure why);

  /** Returns whether the client has given up, so that the request must not be tried any more. */
  boolean isGivenUp();

  /** Returns a reply of two functions, for requests that no client can cancel. */
  static <T> Reply<T> of(Consumer<? super T> answered, Consumer<RequestFailure> failed) {
    return of(answered, failed, () -> false);
  }

  /** Returns a reply of three functions. */
  static <T> Reply<T> of(
      Consumer<? super T> answered, Consumer<RequestFailure> failed, BooleanSupplier isGivenUp) {
    return new Reply<>() {
      @Override
      public void answered(T answer) {
        answered.accept(answer);
      }

      @Override
      public void failed(RequestFailure why) {
        failed.accept(why);
      }

      @Override
      public boolean isGivenUp() {
        return isGivenUp.getAsBoolean();
      }
    };
  }
}
