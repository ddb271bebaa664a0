package io.leasehold.jepsen.run;

import static io.leasehold.jepsen.nemesis.FaultKind.*;

import io.leasehold.jepsen.cluster.Capability;
import io.leasehold.jepsen.nemesis.FaultKind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Names a set of related faults, as {@code --faults} selects them. A comma-separated list of faults
 * is also a group.
 *
 * @param kinds faults to choose from at random; empty for a fault-free run
 */
record FaultGroup(String name, List<FaultKind> kinds) {
  private static final String CLOCK_RATE = "clock-rate";
  private static final Map<String, List<FaultKind>> NAMED = new LinkedHashMap<>();

  static {
    NAMED.put("none", List.of());
    NAMED.put("leader-kill", List.of(KILL_LEADER));
    NAMED.put("kill", List.of(KILL_LEADER, KILL_ONE));
    NAMED.put("pause", List.of(PAUSE_LEADER, PAUSE_ONE));
    NAMED.put("partition", containing("PARTITION"));
    NAMED.put("restart-all", List.of(KILL_ALL, STOP_ALL));
    NAMED.put("rolling-restart", List.of(ROLLING_RESTART));
    NAMED.put("one-member", List.of(KILL_LEADER, PAUSE_LEADER, PARTITION_LEADER, ROLLING_RESTART));
    NAMED.put("leader-transfer", List.of(LEADER_TRANSFERS));
    NAMED.put("members", List.of(GROW_AND_SHRINK, REPLACE_ONE, REPLACE_LEADER));
    NAMED.put("data-loss", List.of(WIPE_ONE, FLIP_LOG));
    NAMED.put("disk-full", List.of(DISK_FULL_ONE, DISK_FULL_LEADER));
    NAMED.put("power-cut", List.of(POWER_CUT_ONE, POWER_CUT_ALL));
    NAMED.put("clock", List.of(CLOCK_JUMP_ONE, CLOCK_JUMP_LEADER, CLOCK_JUMP_ALL));
    NAMED.put("suspend", List.of(SUSPEND_ONE, SUSPEND_LEADER));
    NAMED.put(CLOCK_RATE, List.of(KILL_LEADER, PAUSE_LEADER, LEADER_TRANSFERS));
    NAMED.put("slow-disk", containing("SLOW_DISK"));
    NAMED.put("bad-days", containing("SLOW_DISK|HANGING|CPU|LATE_LINKS|BYTES|NAME|NEIGHBOUR"));
    NAMED.put("failing-disk", List.of(FAILING_DISK_ONE, FAILING_DISK_LEADER));
    NAMED.put("slow-network", containing("_LINKS_"));
    NAMED.put("megabytes", containing("LAGGING|NARROW|KILL_LEADER|WIPE"));
    List<FaultKind> mixed =
        new ArrayList<>(
            List.of(
                KILL_ONE,
                KILL_LEADER,
                KILL_ALL,
                PAUSE_ONE,
                PAUSE_LEADER,
                PAUSE_ALL,
                STOP_LEADER,
                ROLLING_RESTART,
                LEADER_TRANSFERS,
                GROW_AND_SHRINK,
                REPLACE_LEADER,
                WIPE_ONE,
                CLOCK_JUMP_ONE,
                CLOCK_JUMP_LEADER,
                SUSPEND_LEADER,
                SLOW_DISK_ONE,
                SLOW_DISK_LEADER,
                LOSSY_LINKS_LEADER,
                SLOW_LINKS_LEADER));
    mixed.addAll(containing("PARTITION"));
    NAMED.put("mixed", List.copyOf(mixed));
  }

  FaultGroup {
    kinds = List.copyOf(kinds);
  }

  private static List<FaultKind> containing(String pattern) {
    return Arrays.stream(FaultKind.values())
        .filter(kind -> kind.name().matches(".*(" + pattern + ").*"))
        .toList();
  }

  static List<String> names() {
    return List.copyOf(NAMED.keySet());
  }

  /**
   * Returns the named group.
   *
   * @throws IllegalArgumentException if the name is unknown; lists the valid names
   */
  static FaultGroup of(String name) {
    List<FaultKind> named = NAMED.get(name);
    if (named != null) {
      return new FaultGroup(name, named);
    }
    List<FaultKind> kinds = new ArrayList<>();
    for (String each : name.split(",", -1)) {
      try {
        kinds.add(FaultKind.valueOf(each.toUpperCase(Locale.ROOT).replace('-', '_')));
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException(
            "faults "
                + name
                + ": choose one of "
                + String.join(", ", NAMED.keySet())
                + ", or any of "
                + Arrays.toString(FaultKind.values()),
            e);
      }
    }
    return new FaultGroup(name, kinds);
  }

  /**
   * Whether this is a predefined group, whose unsupported faults may be skipped. Faults listed
   * individually are required.
   */
  boolean isNamed() {
    return NAMED.containsKey(name);
  }

  /** Returns the faults that apply to any server program, needing only its processes. */
  FaultGroup ofAnyProgram() {
    return without(
        Set.of(
            Capability.REPLACEMENT,
            Capability.SPARES,
            Capability.LEASEHOLD_FILES,
            Capability.WALL_CLOCKS,
            Capability.SYNCS));
  }

  /** Returns the faults that do not need this capability. */
  FaultGroup without(Capability capability) {
    return without(Set.of(capability));
  }

  /** Returns the faults that need none of these capabilities. */
  FaultGroup without(Set<Capability> capabilities) {
    return new FaultGroup(
        name,
        kinds.stream()
            .filter(kind -> Collections.disjoint(kind.effect.requires(), capabilities))
            .toList());
  }

  boolean needs(Capability capability) {
    return kinds.stream().anyMatch(kind -> kind.effect.requires().contains(capability));
  }

  /** Whether members' clocks are to run at different rates all the time. */
  boolean hasClockRates() {
    return name.equals(CLOCK_RATE);
  }

  /** Whether the group tests clocks, so members' monotonic clocks should also start far apart. */
  boolean isAboutClocks() {
    return hasClockRates() || needs(Capability.WALL_CLOCKS);
  }

  boolean needsDisks() {
    return needs(Capability.DISKS) || needs(Capability.POWER);
  }

  boolean startsMembers() {
    return kinds.stream().anyMatch(kind -> kind.effect.startsMembers());
  }

  boolean changesLeaders() {
    return !kinds.isEmpty()
        && !needs(Capability.WALL_CLOCKS)
        && !needs(Capability.SYNCS)
        && !needs(Capability.LINKS)
        && !needs(Capability.DELAYS)
        && kinds.stream().allMatch(kind -> kind.name().contains("LEADER"));
  }
}
