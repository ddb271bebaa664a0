package io.leasehold.jepsen.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.leasehold.jepsen.client.Exchange.Answered;
import io.leasehold.jepsen.trace.Op;
import io.leasehold.jepsen.trace.Op.Result;
import io.leasehold.jepsen.trace.Request;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Sends the requests of one Jepsen client process, one at a time and without retries, and returns
 * each outcome for the trace. After an unknown outcome it continues under a new process number, as
 * if it had crashed. Not thread-safe.
 */
public final class Client {
  private final Connections connections;
  private final MemberChoice choice;
  private final Duration deadline;
  private final ProcessNumbers processes;
  private final RunClock clock;
  private long process;

  public Client(
      Connections connections,
      MemberChoice choice,
      Duration deadline,
      ProcessNumbers processes,
      RunClock clock) {
    this.connections = connections;
    this.choice = choice;
    this.deadline = deadline;
    this.processes = processes;
    this.clock = clock;
    this.process = processes.next();
  }

  /** The process number of the next operation. */
  public long process() {
    return process;
  }

  /** Runs an operation, waits at most until the deadline, and returns the outcome. Never throws. */
  public Op call(Request request) {
    return call(request, deadline);
  }

  /** As above, with a custom deadline, for example for a contended lock. */
  public Op call(Request request, Duration ownDeadline) {
    return call(request, ownDeadline, connections::to);
  }

  private Op call(Request request, Duration ownDeadline, Function<String, Channel> channels) {
    String member = choice.next();
    SendTracer sending = new SendTracer();
    CallOptions options =
        sending.on(
            CallOptions.DEFAULT.withDeadlineAfter(ownDeadline.toNanos(), TimeUnit.NANOSECONDS));
    long invokedNanos = clock.nowNanos();
    try {
      Answered answered = new Exchange(channels.apply(member), options).make(request);
      long returnedNanos = clock.nowNanos();
      return Op.ok(
          process,
          member,
          request,
          answered.answer(),
          answered.header().getRevision(),
          answered.header().getRaftTerm(),
          invokedNanos,
          returnedNanos);
    } catch (StatusRuntimeException e) {
      long returnedNanos = clock.nowNanos();
      return unanswered(
          member, request, e.getStatus(), sending.maybeSent(), invokedNanos, returnedNanos);
    }
  }

  /** Runs an operation whose answer stays unread for a while, and is then read in small pieces. */
  public Op callSlowly(Request request, Duration unread) {
    return call(
        request,
        unread.plus(deadline),
        member ->
            ClientInterceptors.intercept(connections.narrowTo(member), new LateReading(unread)));
  }

  private Op unanswered(
      String member,
      Request request,
      Status status,
      boolean maybeSent,
      long invokedNanos,
      long returnedNanos) {
    Result result = OutcomeMapper.of(status, maybeSent);
    Op op =
        Op.unanswered(
            process,
            member,
            request,
            result,
            OutcomeMapper.describe(status),
            invokedNanos,
            returnedNanos);
    if (result == Result.INFO) {
      process = processes.next();
    }
    if (result == Result.INFO || !maybeSent) {
      // A rejection is a response; switch members only if there is no response.
      choice.failed();
    }
    return op;
  }
}
