package io.leasehold.client.internal.sql;

/** Accepts every token without a statement, for users' tests on H2 and SQLite. */
final class UnfencedDialect implements Dialect {
  @Override
  public long raise(String name, long token, long idleSeconds) {
    return token;
  }

  @Override
  public void mark() {}

  @Override
  public boolean isMarked() {
    return true;
  }

  @Override
  public String blockerAdvice() {
    return "";
  }
}
