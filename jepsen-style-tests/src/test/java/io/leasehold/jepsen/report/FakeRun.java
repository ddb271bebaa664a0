package io.leasehold.jepsen.report;

import io.leasehold.jepsen.check.Judge;
import io.leasehold.jepsen.check.RunParameters;
import io.leasehold.jepsen.check.Verdicts;
import io.leasehold.jepsen.trace.Answer;
import io.leasehold.jepsen.trace.Entry;
import io.leasehold.jepsen.trace.Entry.FaultWindow;
import io.leasehold.jepsen.trace.Entry.MemberState;
import io.leasehold.jepsen.trace.Entry.Stall;
import io.leasehold.jepsen.trace.Json;
import io.leasehold.jepsen.trace.Op;
import io.leasehold.jepsen.trace.Op.Result;
import io.leasehold.jepsen.trace.Request;
import io.leasehold.jepsen.trace.Trace;
import io.leasehold.jepsen.trace.TraceWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Generates a synthetic run deterministically from a seed. Clients renew leases and write keys, a
 * member is broken every eight seconds, and some requests are never answered. Times are in
 * milliseconds.
 */
final class FakeRun {
  private static final long MILLI = 1_000_000;
  private static final long TTL_SECONDS = 4;
  private static final List<String> NODES = List.of("n1", "n2", "n3");
  private static final List<String> KINDS =
      List.of("KILL_LEADER", "PAUSE_LEADER", "PARTITION_HALF", "LEADER_TRANSFERS");
  static final RunParameters PARAMETERS =
      RunParameters.defaults()
          .withLatenessNanosMax(3_000 * MILLI)
          .withMinimums(Map.of("leases", 1.0, "faults", 1.0));

  private final Random random;
  private final long length;
  private final List<Entry> entries = new ArrayList<>();
  private final List<FaultWindow> faults = new ArrayList<>();
  private long clients;
  private long leases = 7_587_880_000L;

  FakeRun(long seed, int clients, long length) {
    this.random = new Random(seed);
    this.length = length;
    for (long from = 5000; from + 4000 < length; from += 8000) {
      String node = NODES.get(faults.size() % NODES.size());
      long to = from + 1500 + random.nextInt(2000);
      faults.add(new FaultWindow(KINDS.get(faults.size() % 4), node, from * MILLI, to * MILLI));
    }
    entries.addAll(faults);
    entries.add(new Stall(3000 * MILLI, 3080 * MILLI));
    NODES.forEach(this::member);
    for (int i = 0; i < clients; i++) {
      if (i % 3 == 2) {
        writer();
      } else {
        renewer();
      }
    }
  }

  FakeRun with(Entry entry) {
    entries.add(entry);
    return this;
  }

  /** Adds a lease that was seen gone long before its TTL was over, which violates rule S1. */
  FakeRun withEarlyEnd(long lease, long from) {
    op(9001, new Request.Grant(lease, 4), new Answer.Granted(lease, 4), from, 3);
    op(9001, new Request.Renew(lease), new Answer.Renewed(4), from + 900, 4);
    look(9002, lease, -1, from + 1800);
    return this;
  }

  /** Adds a member that takes itself for the leader of another's term. */
  FakeRun withTwoLeaders(long at) {
    String other = NODES.get((int) ((elections(at) + 1) % NODES.size()));
    return with(new MemberState(other, at * MILLI, 2 + elections(at), true, at, at, 20, ""));
  }

  Trace trace() {
    return new Trace(entries);
  }

  Verdicts verdicts() {
    return Judge.judge(trace(), PARAMETERS);
  }

  /** Writes what a run leaves behind. */
  void store(Path directory) throws IOException {
    storeTrace(directory);
    Files.writeString(directory.resolve("verdict.json"), Json.write(verdicts()));
    String steps = "[{\"kind\": \"KILL_LEADER\", \"quietMillis\": 5000}]";
    Files.writeString(
        directory.resolve("plan.json"),
        "{\"workload\": \"lease-renew\", \"steps\": %s, \"parameters\": %s}"
            .formatted(steps, Json.write(PARAMETERS)));
    Files.writeString(directory.resolve("repro.sh"), "#!/bin/sh\n./jepsen replay plan.json\n");
    Path logs = Files.createDirectories(directory.resolve("cluster"));
    Files.writeString(
        logs.resolve("n1.log"), "INFO up\nWARN no leader\nERROR the disk is <full>\n");
  }

  void storeTrace(Path directory) throws IOException {
    try (TraceWriter writer = new TraceWriter(directory.resolve("history.jsonl"))) {
      for (Entry entry : entries) {
        writer.append(entry);
      }
    }
  }

  /** The leader that a fault hits is silent, and another one leads from a second later on. */
  private void member(String node) {
    for (long at = random.nextInt(100); at < length; at += 90 + random.nextInt(20)) {
      FaultWindow fault = faultAt(at);
      if (fault == null || !fault.target().equals(node)) {
        long term = 2 + elections(at);
        boolean leads = NODES.indexOf(node) == elections(at) % NODES.size();
        entries.add(new MemberState(node, at * MILLI, term, leads, at, at, 20, ""));
      }
    }
  }

  private long elections(long at) {
    return faults.stream().filter(fault -> fault.fromNanos() + 1000 * MILLI <= at * MILLI).count();
  }

  private @Nullable FaultWindow faultAt(long at) {
    return faults.stream()
        .filter(fault -> fault.overlaps(at * MILLI, at * MILLI))
        .findFirst()
        .orElse(null);
  }

  /** Grants, renews a few times, then only looks until the lease is gone, and begins again. */
  private void renewer() {
    long client = ++clients;
    long at = random.nextInt(1000);
    while (at < length - 8000) {
      long lease = ++leases;
      Answer granted = new Answer.Granted(lease, TTL_SECONDS);
      at = op(client, new Request.Grant(0, TTL_SECONDS), granted, at, latency());
      long due = at + TTL_SECONDS * 1000;
      for (int renewals = 3 + random.nextInt(8); renewals > 0 && at < length - 8000; renewals--) {
        at += 300 + random.nextInt(900);
        boolean isLost = faultAt(at) != null && random.nextInt(4) == 0;
        Answer renewed = isLost ? null : new Answer.Renewed(TTL_SECONDS);
        at = op(client, new Request.Renew(lease), renewed, at, isLost ? 1000 : latency());
        due = isLost ? due : at + TTL_SECONDS * 1000;
        client = isLost ? ++clients : client;
      }
      long gone = due + 20 + random.nextInt(faultAt(due) == null ? 180 : 1680);
      for (at = Math.max(at, due - 1000); at < gone; at += 100) {
        look(client, lease, 1 + Math.max(0, due - at) / 1000, at);
      }
      at = 50 + look(client, lease, -1, at);
    }
  }

  private void writer() {
    long client = ++clients;
    for (long at = random.nextInt(300); at < length; at += 30 + random.nextInt(120)) {
      Request put = new Request.Put("k" + random.nextInt(5), "v" + entries.size(), 0, false);
      boolean isLost = faultAt(at) != null && random.nextInt(3) == 0;
      long took = isLost && random.nextBoolean() ? 800 : latency();
      at = op(client, put, isLost ? null : new Answer.Written(null), at, took);
      client = isLost ? ++clients : client;
    }
  }

  private long look(long client, long lease, long remaining, long at) {
    long ttl = remaining < 0 ? 0 : TTL_SECONDS;
    Answer left = new Answer.TimeLeft(remaining, ttl, List.of());
    return op(client, new Request.TimeToLive(lease, false), left, at, 2);
  }

  private long latency() {
    return Math.max(1, Math.round(2 * Math.exp(random.nextGaussian() * 0.6)));
  }

  /** Records an operation and returns when it ended. Without an answer it was refused, or lost. */
  private long op(long client, Request request, @Nullable Answer answer, long from, long took) {
    String node = NODES.get(random.nextInt(NODES.size()));
    long sent = from * MILLI + random.nextInt(400_000);
    long ended = (from + took) * MILLI + 400_000;
    Result unanswered = took < 100 ? Result.FAIL : Result.INFO;
    // The revision grows with time, as it does for sequential readers.
    long revision = from * 1000 + client % 1000;
    entries.add(
        answer == null
            ? Op.unanswered(client, node, request, unanswered, "timeout", sent, ended)
            : Op.ok(client, node, request, answer, revision, 2 + elections(from), sent, ended));
    return from + took;
  }
}
