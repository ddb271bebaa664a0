package io.leasehold.jepsen.host;

import io.leasehold.cli.Leasectl;
import io.leasehold.cli.command.Terminal;
import io.leasehold.cli.time.Clocks;
import io.leasehold.raft.Environment;
import io.leasehold.raft.Exceptions;
import io.leasehold.raft.FatalError;
import io.leasehold.server.LeaseholdServer;
import io.leasehold.server.config.ConfigurationException;
import io.leasehold.server.config.LogSettings;
import io.leasehold.server.config.ServerConfig;
import io.leasehold.server.process.Logging;
import io.leasehold.server.wiring.StartException;
import java.io.BufferedReader;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Runs members and leasectl commands on threads, as if each were a process with a log of its own.
 *
 * <p>Standard input carries one order a line, with tabs between the words: {@code member ID LOG
 * FLAG...}, {@code leasectl ID LOG WORD...}, {@code stop ID} or {@code kill ID}. Standard output
 * reports each end as {@code ID EXIT-CODE}. The JVM exits when its input ends.
 */
public final class MemberHost {
  private static final int FAILED = 1;
  private static final int KILLED = 137;

  /** How long a killed member may go on starting before its thread is interrupted regardless. */
  private static final long START_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

  /** The program that created the current thread, or one of its ancestors. */
  private static final InheritableThreadLocal<@Nullable MemberHost> OWNER =
      new InheritableThreadLocal<>();

  private final PrintStream log;
  private final boolean isMember;
  private final Thread thread;
  private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();
  private volatile boolean isStarting = true;
  private volatile boolean isOver;

  private MemberHost(List<String> order) throws IOException {
    log = new PrintStream(new FileOutputStream(order.get(2), true), true, StandardCharsets.UTF_8);
    isMember = order.get(0).equals("member");
    thread = new Thread(() -> run(order.get(1), order.subList(3, order.size())), order.get(0));
  }

  public static void main(String[] arguments) throws IOException {
    System.setErr(new PrintStream(new OwnersLog(System.err), true, StandardCharsets.UTF_8));
    Logging.configure("info", LogSettings.Format.TEXT);
    Map<String, MemberHost> programs = new HashMap<>();
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      List<String> order = List.of(line.split("\t", -1));
      programs.values().removeIf(program -> program.isOver);
      MemberHost program = programs.get(order.get(1));
      if (order.size() > 2) {
        program = new MemberHost(order);
        programs.put(order.get(1), program);
        program.thread.start();
      } else if (program != null) {
        program.exitCode.complete(order.get(0).equals("stop") ? 0 : KILLED);
        new Thread(program::abortStart, "abort").start();
      }
    }
    Runtime.getRuntime().halt(0);
  }

  private void run(String id, List<String> words) {
    OWNER.set(this);
    try {
      if (isMember) {
        runMember(words);
      } else {
        Terminal terminal = new Terminal(InputStream.nullInputStream(), log, log);
        exitCode.complete(new Leasectl(Map.of(), terminal, Clocks.system()).run(words));
      }
    } catch (ConfigurationException | StartException | InterruptedException e) {
      fail(FatalError.of(Exceptions.message(e)));
    } catch (RuntimeException | Error e) {
      e.printStackTrace(System.err);
      fail(FatalError.of(e.toString()));
    }
    isOver = true;
    log.close();
    System.out.println(id + " " + exitCode.join());
  }

  private void runMember(List<String> flags) throws ConfigurationException, StartException {
    LeaseholdServer server =
        LeaseholdServer.start(
            ServerConfig.of(flags, Map.of()), Environment.ofProcess(), this::fail);
    synchronized (this) {
      isStarting = false;
      Thread.interrupted();
    }
    if (exitCode.join() == 0) {
      server.close();
    } else {
      server.halt();
    }
  }

  private void fail(FatalError error) {
    if (!exitCode.isDone()) {
      Throwable cause = error.unexpectedCause();
      if (cause != null) {
        cause.printStackTrace(log);
      }
      log.println("leasehold: " + error.line());
      exitCode.complete(FAILED);
    }
  }

  /** Interrupts a command, or a start that waits for other members. */
  private void abortStart() {
    long begunNanos = System.nanoTime();
    while (isStarting && !isOver) {
      // An interrupt elsewhere would leave files open that the system closes for a process.
      boolean isWaiting =
          Arrays.stream(thread.getStackTrace())
              .anyMatch(frame -> frame.getMethodName().equals("awaitAdmission"));
      synchronized (this) {
        if (isStarting
            && (!isMember || isWaiting || System.nanoTime() - begunNanos > START_NANOS_MAX)) {
          thread.interrupt();
          if (!isMember || isWaiting) {
            return;
          }
          // Other steps of a start may swallow the interrupt.
          begunNanos = System.nanoTime();
        }
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
    }
  }

  /** Writes each thread's output to the log of its owner. */
  private static final class OwnersLog extends OutputStream {
    private final PrintStream hostLog;

    OwnersLog(PrintStream hostLog) {
      this.hostLog = hostLog;
    }

    @Override
    public void write(int oneByte) {
      write(new byte[] {(byte) oneByte}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
      MemberHost owner = OWNER.get();
      // A killed process writes nothing, and gRPC's shared threads work for all members.
      if (owner == null
          || owner.isOver
          || owner.exitCode.getNow(0) != 0
          || Thread.currentThread().getName().startsWith("grpc-")) {
        hostLog.write(bytes, offset, length);
      } else {
        owner.log.write(bytes, offset, length);
      }
    }
  }
}
