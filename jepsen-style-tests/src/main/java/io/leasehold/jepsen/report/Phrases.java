package io.leasehold.jepsen.report;

import io.leasehold.jepsen.trace.Answer;
import io.leasehold.jepsen.trace.Entry;
import io.leasehold.jepsen.trace.Entry.FaultWindow;
import io.leasehold.jepsen.trace.Op;
import io.leasehold.jepsen.trace.RecordedKeyRange;
import io.leasehold.jepsen.trace.Request;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats trace entries as text for the report of a fault run. Public for the templates. */
public final class Phrases {
  /** Long responses are truncated; the trace has them in full. */
  private static final int LENGTH_MAX = 360;

  private static final int LISTED_MAX = 6;
  private static final Pattern WORD_BEGINS = Pattern.compile("(?<=[a-z])(?=[A-Z])");

  /** Unset values, which are omitted. */
  private static final Set<Object> NOTHING = Set.of("", 0L, false, List.of());

  /** Components that are shown even when false. */
  private static final Set<String> OUTCOMES = Set.of("accepted", "succeeded", "leader");

  private Phrases() {}

  /** Returns the components of a record that are set, by their names. */
  static Map<String, Object> components(Record record) {
    Map<String, Object> components = new LinkedHashMap<>();
    for (RecordComponent component : record.getClass().getRecordComponents()) {
      try {
        String name = component.getName();
        Object value = component.getAccessor().invoke(record);
        if (value != null && !NOTHING.contains(value)) {
          components.put(name, value);
        } else if (OUTCOMES.contains(name)) {
          components.put("not " + name, true);
        }
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException(e);
      }
    }
    return components;
  }

  /** Names the kind of a request: operations of one kind are plotted together. */
  static String kind(Request request) {
    boolean isSerializable = request instanceof Request.Range range && range.serializable();
    return (isSerializable ? "serializable " : "") + spaced(request.getClass().getSimpleName());
  }

  private static String spaced(String name) {
    return WORD_BEGINS.matcher(name).replaceAll(" ").toLowerCase(Locale.ROOT);
  }

  /** Describes a request: {@code put k1, v3, lease 7}. */
  static String request(Request request) {
    return cut(kind(request) + " " + words((Record) request));
  }

  /** Describes an operation's outcome: {@code ok: ttl 4 s}. */
  static String outcome(Op op) {
    Answer answer = op.answer();
    boolean isGone =
        (answer instanceof Answer.Renewed renewed && !renewed.isAlive())
            || (answer instanceof Answer.TimeLeft left && left.isGone());
    String words = answer == null ? op.error() : isGone ? "gone" : words((Record) answer);
    String result = op.result().name().toLowerCase(Locale.ROOT);
    return cut(words.isEmpty() ? result : result + ": " + words);
  }

  private static String words(Record record) {
    List<String> words = new ArrayList<>();
    components(record)
        .forEach(
            (name, value) -> {
              // Source and time are shown separately.
              if (!name.equals("node") && !name.equals("stream") && !name.endsWith("Nanos")) {
                words.add(words(spaced(name), value));
              }
            });
    return String.join(", ", words);
  }

  private static String words(String name, Object value) {
    if (value instanceof Boolean) {
      return name;
    } else if (value instanceof Long && name.endsWith(" seconds")) {
      return name.replace("seconds", "") + value + " s";
    } else if (value instanceof List<?> list) {
      return name + " [" + list(list) + "]";
    }
    return value instanceof Long ? name.replace(" id", "") + " " + value : words(value);
  }

  private static String words(Object value) {
    if (value instanceof Request request) {
      return request(request);
    } else if (value instanceof RecordedKeyRange range) {
      String end = range.end().equals(RecordedKeyRange.NO_END) ? "the last" : range.end();
      return range.equals(RecordedKeyRange.all())
          ? "all keys"
          : range.key() + (range.isOneKey() ? "" : " to " + end);
    } else if (value instanceof Record record) {
      String kind = value instanceof Answer ? spaced(record.getClass().getSimpleName()) + " " : "";
      return kind + words(record);
    }
    return value instanceof Enum<?> constant ? kindOfFault(constant.name()) : value.toString();
  }

  private static String list(List<?> values) {
    int more = values.size() - LISTED_MAX;
    return values.stream().limit(LISTED_MAX).map(Phrases::words).collect(Collectors.joining("; "))
        + (more > 0 ? " and " + more + " more" : "");
  }

  /** Names the source of an entry. */
  public static String source(Entry entry) {
    if (entry instanceof Op op) {
      return "client " + op.process() + " → " + op.node();
    }
    Map<String, Object> components = components((Record) entry);
    String source =
        Stream.of("node", "stream")
            .filter(components::containsKey)
            .map(place -> (place.equals("node") ? "member " : "watch ") + components.get(place))
            .collect(Collectors.joining(", "));
    return source.isEmpty() ? "harness" : source;
  }

  /** Describes an entry, without its source and time. */
  public static String entry(Entry entry) {
    if (entry instanceof Op op) {
      return request(op.request()) + " → " + outcome(op);
    }
    return entry instanceof FaultWindow fault
        ? fault(fault)
        : cut(spaced(entry.getClass().getSimpleName()) + ": " + words((Record) entry));
  }

  /** Names a fault by its kind and the members that it hit. */
  static String fault(FaultWindow fault) {
    return kindOfFault(fault.kind()) + (fault.target().isEmpty() ? "" : ": " + fault.target());
  }

  public static String kindOfFault(String kind) {
    return kind.toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  private static String cut(String text) {
    return text.length() <= LENGTH_MAX ? text : text.substring(0, LENGTH_MAX) + " …";
  }
}
