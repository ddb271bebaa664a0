package io.leasehold.client.internal;

import java.util.concurrent.Executor;

/** Runs the callbacks of users, and other tasks that may block. */
public interface Workers extends Executor {
  Executor leaseEvents();

  Executor waiting();

  void close();
}
