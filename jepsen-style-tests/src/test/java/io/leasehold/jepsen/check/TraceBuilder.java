package io.leasehold.jepsen.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.jepsen.trace.Answer;
import io.leasehold.jepsen.trace.Entry;
import io.leasehold.jepsen.trace.Entry.FaultWindow;
import io.leasehold.jepsen.trace.Entry.Stall;
import io.leasehold.jepsen.trace.Entry.WatchAnswer;
import io.leasehold.jepsen.trace.Entry.WatchOpened;
import io.leasehold.jepsen.trace.Event;
import io.leasehold.jepsen.trace.Op;
import io.leasehold.jepsen.trace.Op.Result;
import io.leasehold.jepsen.trace.RecordedKeyRange;
import io.leasehold.jepsen.trace.RecordedKeyValue;
import io.leasehold.jepsen.trace.Request;
import io.leasehold.jepsen.trace.Trace;
import java.util.ArrayList;
import java.util.List;

/** Builds a scripted trace for checker tests. Times are in milliseconds. */
final class TraceBuilder {
  private static final long MILLI = 1_000_000;

  private final List<Entry> entries = new ArrayList<>();
  private String node = "n1";
  private long process = 1;

  /** What follows was asked of this member. */
  TraceBuilder on(String member) {
    node = member;
    return this;
  }

  /** What follows was asked by this client. */
  TraceBuilder by(long client) {
    process = client;
    return this;
  }

  TraceBuilder with(Entry entry) {
    entries.add(entry);
    return this;
  }

  static long nanos(long millis) {
    return millis * MILLI;
  }

  /** Begins a trace in which lease 1 is granted from 0 to 10. */
  static TraceBuilder leaseOf(long ttl) {
    return new TraceBuilder().granted(1, ttl, 0, 10);
  }

  TraceBuilder fault(String kind, String target, long from, long to) {
    return with(new FaultWindow(kind, target, nanos(from), nanos(to)));
  }

  TraceBuilder stalled(long from, long to) {
    return with(new Stall(nanos(from), nanos(to)));
  }

  TraceBuilder ok(Request request, Answer answer, long revision, long from, long to) {
    return with(Op.ok(process, node, request, answer, revision, 1, nanos(from), nanos(to)));
  }

  TraceBuilder failed(Request request, String error, long from, long to) {
    return with(Op.unanswered(process, node, request, Result.FAIL, error, nanos(from), nanos(to)));
  }

  TraceBuilder unknown(Request request, long from, long to) {
    return with(
        Op.unanswered(process, node, request, Result.INFO, "timeout", nanos(from), nanos(to)));
  }

  TraceBuilder granted(long leaseId, long ttl, long from, long to) {
    return ok(new Request.Grant(0, ttl), new Answer.Granted(leaseId, ttl), 1, from, to);
  }

  TraceBuilder renewed(long leaseId, long ttl, long from, long to) {
    return ok(new Request.Renew(leaseId), new Answer.Renewed(ttl), 1, from, to);
  }

  TraceBuilder renewalUnknown(long leaseId, long from, long to) {
    return unknown(new Request.Renew(leaseId), from, to);
  }

  TraceBuilder revoked(long leaseId, long from, long to) {
    return ok(new Request.Revoke(leaseId), new Answer.Revoked(), 1, from, to);
  }

  TraceBuilder left(long leaseId, long remaining, long ttl, long from, long to) {
    return ok(
        new Request.TimeToLive(leaseId, false),
        new Answer.TimeLeft(remaining, ttl, List.of()),
        1,
        from,
        to);
  }

  TraceBuilder gone(long leaseId, long from, long to) {
    return left(leaseId, -1, 0, from, to);
  }

  TraceBuilder notFound(Request request, long from, long to) {
    return failed(request, "NOT_FOUND: etcdserver: requested lease not found", from, to);
  }

  TraceBuilder listed(long from, long to, Long... ids) {
    return ok(new Request.ListLeases(true), new Answer.Leases(List.of(ids)), 1, from, to);
  }

  TraceBuilder put(String key, String value, long leaseId, long revision, long from, long to) {
    return ok(
        new Request.Put(key, value, leaseId, false), new Answer.Written(null), revision, from, to);
  }

  TraceBuilder deleted(String key, long revision, long from, long to) {
    return ok(Request.Delete.of(key), new Answer.Deleted(1, List.of()), revision, from, to);
  }

  TraceBuilder read(String key, long revision, long from, long to, RecordedKeyValue... found) {
    return ok(
        Request.Range.of(key),
        new Answer.Ranged(List.of(found), found.length, false),
        revision,
        from,
        to);
  }

  /** A canonical watch, on the member that was named last. */
  TraceBuilder canonical(long stream) {
    return with(
        new WatchOpened(
            stream, node, RecordedKeyRange.all(), 2, 1, false, false, false, true, nanos(0)));
  }

  TraceBuilder watched(long stream, long at, Event... events) {
    long revision = events.length == 0 ? 1 : events[events.length - 1].revision();
    return with(new WatchAnswer(stream, revision, List.of(events), nanos(at)));
  }

  static Event puts(String key, String value, long created, long revision, long version) {
    return puts(key, value, created, revision, version, 0);
  }

  static Event puts(
      String key, String value, long created, long revision, long version, long leaseId) {
    return Event.put(new RecordedKeyValue(key, value, created, revision, version, leaseId));
  }

  static Event deletes(String key, long revision) {
    return Event.delete(key, revision);
  }

  Trace trace() {
    return new Trace(entries);
  }

  Verdict judgedBy(Checker checker) {
    return judgedBy(checker, RunParameters.defaults());
  }

  Verdict judgedBy(Checker checker, RunParameters parameters) {
    return checker.check(Evidence.of(trace()), parameters);
  }

  Ruling rulingOf(Checker checker, RunParameters parameters) {
    return judgedBy(checker, parameters).ruling();
  }

  void isFine(Checker checker) {
    Verdict verdict = judgedBy(checker);
    assertThat(verdict.ruling()).as(verdict.toString()).isEqualTo(Ruling.OK);
  }

  /** Refused with these words, and with recorded lines that show it. */
  Verdict isRefused(Checker checker, String words) {
    Verdict verdict = judgedBy(checker);
    assertThat(verdict.ruling()).as(verdict.toString()).isEqualTo(Ruling.VIOLATED);
    assertThat(verdict.violations().stream().map(Violation::message))
        .anyMatch(message -> message.contains(words), words);
    assertThat(verdict.violations()).allSatisfy(each -> assertThat(each.proof()).isNotEmpty());
    assertThat(verdict.violations().stream().flatMap(each -> each.proof().stream()))
        .isSubsetOf(entries);
    return verdict;
  }

  void doesNotApply(Checker checker) {
    Verdict verdict = judgedBy(checker);
    assertThat(verdict.ruling()).isEqualTo(Ruling.NOT_APPLICABLE);
    assertThat(verdict.reason()).isNotEmpty();
  }

  void isInconclusive(Checker checker, String words) {
    Verdict verdict = judgedBy(checker);
    assertThat(verdict.ruling()).as(verdict.toString()).isEqualTo(Ruling.UNKNOWN);
    assertThat(verdict.reason()).contains(words);
  }
}
