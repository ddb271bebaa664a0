package io.leasehold.harness;

import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.NotModifiedException;
import com.github.dockerjava.api.model.Frame;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** Controls one start of a container, and appends its output to a log. */
final class ContainerProgram implements Program {
  private static final Duration PAUSE_MAX = Duration.ofSeconds(10);

  private final String id;
  private final CompletableFuture<Integer> exit = new CompletableFuture<>();

  /**
   * Starts a container unless it runs.
   *
   * @param loggedFrames counts the output that is in the log, since the engine repeats that of
   *     earlier starts
   */
  ContainerProgram(String id, Path log, AtomicLong loggedFrames) {
    this.id = id;
    try {
      Compose.docker().startContainerCmd(id).exec();
    } catch (NotModifiedException e) {
      // Compose has started it.
    }
    var output =
        new ResultCallback.Adapter<Frame>() {
          private long frames;

          @Override
          public void onNext(Frame frame) {
            if (++frames > loggedFrames.get()) {
              loggedFrames.set(frames);
              append(log, frame.getPayload());
            }
          }

          @Override
          public void onError(Throwable cause) {
            exit.completeExceptionally(cause);
          }

          @Override
          public void onComplete() {
            exit.complete(Compose.docker().waitContainerCmd(id).start().awaitStatusCode());
          }
        };
    Compose.docker()
        .logContainerCmd(id)
        .withStdOut(true)
        .withStdErr(true)
        .withFollowStream(true)
        .exec(output);
  }

  private static void append(Path log, byte[] bytes) {
    try {
      Files.write(log, bytes, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public CompletableFuture<Integer> exit() {
    return exit;
  }

  @Override
  public void end(boolean isGraceful) {
    try {
      Compose.docker().killContainerCmd(id).withSignal(isGraceful ? "TERM" : "KILL").exec();
    } catch (ConflictException e) {
      // It has exited.
    }
  }

  @Override
  public void pause(boolean isPaused) {
    // The engine gives up when a container's threads are too busy to be frozen at that moment.
    Conditions.await(
        "the engine pauses or resumes " + id,
        PAUSE_MAX,
        () -> {
          (isPaused
                  ? Compose.docker().pauseContainerCmd(id)
                  : Compose.docker().unpauseContainerCmd(id))
              .exec();
          return true;
        });
  }

  @Override
  public long pid() {
    return 0;
  }
}
