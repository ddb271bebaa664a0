package io.leasehold.server.insight.peers;

import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import io.leasehold.core.state.MemberRecord;
import io.leasehold.raft.ReplicatedLog;
import io.leasehold.raft.ReplicatedState;
import io.leasehold.raft.proto.v1.MemberInsightGrpc;
import io.leasehold.raft.proto.v1.MemberInsightGrpc.MemberInsightStub;
import io.leasehold.server.call.UnaryObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sends one diagnostic query to all other members, with a one-second timeout. Any thread; nothing
 * blocks.
 */
public final class PeerFanOut {
  private static final long ANSWER_MILLIS = 1000;

  private final String ownName;
  private final ReplicatedLog log;
  private final ReplicatedState state;
  private final Function<String, Channel> channels;

  /**
   * @param channels gives the channel to the peer port of the member of that name
   */
  public PeerFanOut(
      String ownName,
      ReplicatedLog log,
      ReplicatedState state,
      Function<String, Channel> channels) {
    this.ownName = ownName;
    this.log = log;
    this.state = state;
    this.channels = channels;
  }

  public String ownName() {
    return ownName;
  }

  /**
   * The responses by member name.
   *
   * @param silent members that did not respond, in order
   */
  public record Answers<A>(Map<String, A> byMember, List<String> silent) {}

  /**
   * Queries all other members.
   *
   * @param done called once, on any thread
   */
  public <A> void ask(
      BiConsumer<MemberInsightStub, StreamObserver<A>> question, Consumer<Answers<A>> done) {
    TreeSet<String> names = new TreeSet<>(log.voters());
    state.members().stream().map(MemberRecord::name).forEach(names::add);
    names.remove(ownName);
    Gathering<A> gathering = new Gathering<>(names, done);
    if (names.isEmpty()) {
      gathering.finish();
    }
    for (String name : List.copyOf(names)) {
      StreamObserver<A> observer = gathering.from(name);
      try {
        question.accept(stub(name), observer);
      } catch (IllegalArgumentException e) {
        observer.onError(e); // it has just left the cluster
      }
    }
  }

  /** Returns a stub for one member, with a short deadline. */
  public MemberInsightStub stub(String member) {
    return MemberInsightGrpc.newStub(channels.apply(member))
        .withDeadlineAfter(ANSWER_MILLIS, TimeUnit.MILLISECONDS);
  }

  private static final class Gathering<A> {
    private final TreeSet<String> open;
    private final Consumer<Answers<A>> done;
    private final Map<String, A> answers = new TreeMap<>();
    private final List<String> silent = new ArrayList<>();

    Gathering(Set<String> names, Consumer<Answers<A>> done) {
      this.open = new TreeSet<>(names);
      this.done = done;
    }

    StreamObserver<A> from(String member) {
      return new UnaryObserver<>(answer -> ended(member, answer), () -> ended(member, null));
    }

    private void ended(String member, @Nullable A answer) {
      synchronized (this) {
        if (!open.remove(member)) {
          return;
        }
        if (answer == null) {
          silent.add(member);
        } else {
          answers.put(member, answer);
        }
        if (!open.isEmpty()) {
          return;
        }
      }
      finish();
    }

    void finish() {
      silent.sort(null);
      done.accept(new Answers<>(answers, silent));
    }
  }
}
