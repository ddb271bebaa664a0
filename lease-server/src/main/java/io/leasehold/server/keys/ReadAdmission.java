package io.leasehold.server.keys;

import io.leasehold.core.key.KeyView;
import io.leasehold.server.memory.ReadQueue;
import io.leasehold.server.memory.ReadTurn;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Runs each attempt of a client's read on a reading thread. Any thread; nothing blocks. */
public record ReadAdmission(KeyReads reads, ReadQueue queue) {
  /**
   * Runs a read of keys, on a new view for each attempt.
   *
   * @param isSmall whether it reads at most a few keys
   */
  public void read(ReadCall call, boolean isSmall, BiConsumer<KeyView, ReadTurn> read) {
    queue.start(
        call,
        turn ->
            reads.read(
                isSmall,
                view -> turn.attempt(() -> read.accept(view, turn)),
                why -> {
                  turn.abandon();
                  call.answer().fail(why);
                }));
  }

  /** Runs a read that needs no view. */
  public void readOn(Executor threads, ReadCall call, Consumer<ReadTurn> read) {
    queue.start(call, turn -> threads.execute(() -> turn.attempt(() -> read.accept(turn))));
  }
}
