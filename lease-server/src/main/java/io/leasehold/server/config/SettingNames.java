package io.leasehold.server.config;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Resolves the names of settings, a member's own and etcd's, and suggests one for a typo. */
final class SettingNames {
  private static final String FORMER_PROGRESS_INTERVAL =
      EtcdFlag.EXPERIMENTAL + Option.WATCH_PROGRESS_NOTIFY_INTERVAL.flag();

  private SettingNames() {}

  /** Returns the main name of a setting that may have several; null if the name is unknown. */
  static @Nullable String resolve(String flag) {
    if (flag.equals(FORMER_PROGRESS_INTERVAL)) {
      return Option.WATCH_PROGRESS_NOTIFY_INTERVAL.flag();
    }
    if (Option.ofFlag(flag) != null) {
      return flag;
    }
    EtcdFlag.Name etcd = EtcdFlag.of(flag);
    return etcd == null ? null : etcd.flag();
  }

  /** Returns whether a setting may be given without a value, which means true. */
  static boolean isSwitch(String flag) {
    Option option = Option.ofFlag(flag);
    EtcdFlag.Name etcd = EtcdFlag.of(flag);
    return option != null ? option.isSwitch() : etcd != null && etcd.isSwitch();
  }

  /** Returns the flag that the part of a variable's name after its prefix stands for. */
  static String flagOf(String variable) {
    return variable.toLowerCase(Locale.ROOT).replace('_', '-');
  }

  static String variableOf(String prefix, String flag) {
    return prefix + flag.replace('-', '_').toUpperCase(Locale.ROOT);
  }

  /** Returns the name that is most similar to an unknown one; null if none is similar. */
  static @Nullable String nearest(String flag) {
    return nearest(flag, Math.max(2, flag.length() / 3));
  }

  /** Returns the most similar name that differs in at most this many characters, or null. */
  static @Nullable String nearest(String flag, int distanceMax) {
    Stream<String> own = Arrays.stream(Option.values()).map(Option::flag);
    Stream<String> etcd =
        Arrays.stream(EtcdFlag.values())
            .filter(group -> group != EtcdFlag.OBSOLETE)
            .flatMap(group -> group.names().stream())
            .map(EtcdFlag.Name::flag);
    String nearest = null;
    int smallest = distanceMax + 1;
    for (String name : Stream.concat(own, etcd).toList()) {
      int distance = editDistance(flagOf(flag), name);
      if (distance < smallest) {
        smallest = distance;
        nearest = name;
      }
    }
    return nearest;
  }

  /** Returns advice for an unknown name. */
  static String suggestion(String flag, String prefix) {
    String nearest = nearest(flag);
    return nearest == null ? "--help lists all options" : "did you mean " + prefix + nearest + "?";
  }

  static int editDistance(String a, String b) {
    int[] row = new int[b.length() + 1];
    for (int j = 0; j <= b.length(); j++) {
      row[j] = j;
    }
    for (int i = 1; i <= a.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j <= b.length(); j++) {
        int change = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(change, 1 + Math.min(row[j], row[j - 1]));
      }
    }
    return row[b.length()];
  }
}
