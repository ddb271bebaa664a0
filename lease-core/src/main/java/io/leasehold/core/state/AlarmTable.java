package io.leasehold.core.state;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.leasehold.core.command.Alarm;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.key.KeyRefusal;
import java.util.List;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** Keeps the active alarms, and decides which requests they block. Apply thread. */
final class AlarmTable {
  private final TreeSet<AlarmRecord> alarms = new TreeSet<>();
  private final StateStore store;
  private long hash;

  AlarmTable(StateStore store) {
    this.store = store;
  }

  void reload() {
    alarms.clear();
    store.forEachAlarm(alarms::add);
    hash = alarms.stream().mapToLong(RecordHash::of).sum();
  }

  long hash() {
    return hash;
  }

  List<AlarmRecord> all() {
    return List.copyOf(alarms);
  }

  /** Ends the alarms of the members whose IDs match. */
  void endAllOf(LongPredicate members) {
    for (AlarmRecord alarm : all()) {
      if (members.test(alarm.memberId())) {
        end(alarm);
      }
    }
  }

  Outcome set(Command.SetAlarm set) {
    boolean changed = false;
    if (set.raised()) {
      changed = raise(new AlarmRecord(set.memberId(), set.alarm()));
    } else if (set.memberId() != 0) {
      changed = end(new AlarmRecord(set.memberId(), set.alarm()));
    } else {
      for (AlarmRecord alarm : all()) {
        changed |= alarm.alarm() == set.alarm() && end(alarm);
      }
    }
    return new Outcome.AlarmSet(changed);
  }

  /**
   * Returns the alarm that blocks a client's request, if any.
   *
   * @param addsToState whether it may make the state larger
   */
  @Nullable KeyRefusal refusal(boolean addsToState) {
    if (isRaised(Alarm.CORRUPT)) {
      return KeyRefusal.CORRUPT;
    }
    return addsToState && isRaised(Alarm.NO_SPACE) ? KeyRefusal.NO_SPACE : null;
  }

  boolean isRaised(Alarm alarm) {
    AlarmRecord first = alarms.ceiling(new AlarmRecord(Long.MIN_VALUE, alarm));
    return first != null && first.alarm() == alarm;
  }

  private boolean raise(AlarmRecord alarm) {
    if (!alarms.add(alarm)) {
      return false;
    }
    hash += RecordHash.of(alarm);
    store.putAlarm(alarm);
    return true;
  }

  @CanIgnoreReturnValue
  private boolean end(AlarmRecord alarm) {
    if (!alarms.remove(alarm)) {
      return false;
    }
    hash -= RecordHash.of(alarm);
    store.deleteAlarm(alarm);
    return true;
  }
}
