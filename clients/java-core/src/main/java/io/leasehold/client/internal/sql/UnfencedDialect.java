package io.leasehold.client.internal.sql;

/** Accepts every token without a statement, for users' tests on H2 and SQLite. */
final class UnfencedDialect implements Dialect {
  @Override
  public FenceRow raise(String name, long token, long idleSeconds) {
    return new FenceRow(token, 0);
  }

  @Override
  public void mark() {}

  @Override
  public boolean isMarked() {
    return true;
  }

  @Override
  public void beginReadOnly() {}

  @Override
  public String server() {
    return "";
  }

  @Override
  public String blockerAdvice() {
    return "";
  }
}
