package io.leasehold.server.route;

import java.util.function.BiConsumer;

/** Sends a read-only request to the leader, and retries until it is answered. */
final class RetriedQuery<T> extends RoutedRequest implements Reply<T> {
  private final BiConsumer<LeaderOperations, Reply<T>> question;
  private final Reply<T> reply;

  RetriedQuery(
      RequestRouter router,
      long deadlineNanos,
      BiConsumer<LeaderOperations, Reply<T>> question,
      Reply<T> reply) {
    super(router, deadlineNanos);
    this.question = question;
    this.reply = reply;
  }

  @Override
  void attempt(LeaderOperations leader, long term) {
    question.accept(leader, this);
  }

  @Override
  public void answered(T answer) {
    if (tryComplete()) {
      reply.answered(answer);
    }
  }

  @Override
  public void failed(RequestFailure why) {
    park();
  }

  @Override
  public boolean isGivenUp() {
    return reply.isGivenUp();
  }

  @Override
  void fail(RequestFailure failure) {
    reply.failed(failure);
  }
}
