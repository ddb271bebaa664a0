package io.leasehold.jepsen.report;

import io.leasehold.jepsen.check.Property;
import io.leasehold.jepsen.check.Verdict;
import io.leasehold.jepsen.check.Verdicts;
import io.leasehold.jepsen.check.Violation;
import io.leasehold.jepsen.trace.Answer;
import io.leasehold.jepsen.trace.Entry;
import io.leasehold.jepsen.trace.Op;
import io.leasehold.jepsen.trace.RecordedKeyRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Numbers a fault run's violations and the trace entries that prove them, for the report: 2.1 is
 * the first entry of violation 2.
 */
final class Proofs {
  private static final Set<String> NAMES = Set.of("leaseId", "key", "lock");

  private final List<Numbered> violations;
  private final Map<Entry, List<String>> marks = new LinkedHashMap<>();
  private final Set<String> subjects = new HashSet<>();

  Proofs(List<Numbered> violations) {
    this.violations = List.copyOf(violations);
    for (Numbered numbered : violations) {
      int line = 0;
      for (Entry entry : numbered.violation().proof()) {
        marks
            .computeIfAbsent(entry, none -> new ArrayList<>())
            .add(numbered.number() + "." + ++line);
        if (entry instanceof Op op) {
          subjects.addAll(subjects(op));
        }
      }
    }
  }

  /** One violation with its number, from 1. Public for the templates. */
  public record Numbered(int number, Property property, Violation violation) {}

  static Proofs of(@Nullable Verdicts verdicts) {
    List<Numbered> violations = new ArrayList<>();
    for (Verdict verdict : verdicts == null ? List.<Verdict>of() : verdicts.each()) {
      for (Violation violation : verdict.violations()) {
        violations.add(new Numbered(violations.size() + 1, verdict.property(), violation));
      }
    }
    return new Proofs(violations);
  }

  List<Numbered> violations() {
    return violations;
  }

  /** Returns all lines that prove something. */
  Set<Entry> lines() {
    return Collections.unmodifiableSet(marks.keySet());
  }

  /** Returns the numbers of a line; none for a line that proves nothing. */
  List<String> marks(Entry entry) {
    return marks.getOrDefault(entry, List.of());
  }

  /** Returns the leases, keys and locks that the violations are about. */
  Set<String> subjects() {
    return Collections.unmodifiableSet(subjects);
  }

  /** Returns whether an operation is about a lease, key or lock that a violation is about. */
  boolean isRelated(Op op) {
    return !subjects.isEmpty() && !Collections.disjoint(subjects(op), subjects);
  }

  private static Set<String> subjects(Op op) {
    Set<String> subjects = new HashSet<>();
    addSubjects(subjects, op.request());
    if (op.answer() instanceof Answer.Granted granted) {
      addSubjects(subjects, granted);
    }
    return subjects;
  }

  private static void addSubjects(Set<String> subjects, Object value) {
    if (value instanceof List<?> parts) {
      parts.forEach(part -> addSubjects(subjects, part));
    } else if (value instanceof Record record
        && !(value instanceof RecordedKeyRange range && !range.isOneKey())) {
      Phrases.components(record)
          .forEach(
              (name, part) -> {
                if (NAMES.contains(name)) {
                  subjects.add(name.replace("Id", "") + " " + part);
                } else {
                  addSubjects(subjects, part);
                }
              });
    }
  }
}
