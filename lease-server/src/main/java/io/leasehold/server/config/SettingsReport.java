package io.leasehold.server.config;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Collects the errors and remarks about a member's settings, so that one run reports all of them.
 * Each is one line for the operator.
 */
public final class SettingsReport {
  /** Reads or checks one setting. */
  @FunctionalInterface
  interface Reading<T> {
    T read() throws ConfigurationException;
  }

  private final Set<String> errors = new LinkedHashSet<>();
  private final Set<String> doubts = new LinkedHashSet<>();
  private final Set<String> warnings = new LinkedHashSet<>();
  private final Set<String> remarks = new LinkedHashSet<>();
  private final List<String> changed = new ArrayList<>();

  /** Returns what prevents a start. */
  public List<String> errors() {
    return List.copyOf(errors);
  }

  /** Returns probable mistakes: they fail {@code --check-config}, and a start warns of them. */
  public List<String> doubts() {
    return List.copyOf(doubts);
  }

  /** Returns the settings that do not have the effect that the operator may expect. */
  public List<String> warnings() {
    return List.copyOf(warnings);
  }

  /** Returns where settings and data come from, if that is not obvious. */
  public List<String> remarks() {
    return List.copyOf(remarks);
  }

  /** Returns each setting that differs from its default, with its source and without secrets. */
  public List<String> changed() {
    return List.copyOf(changed);
  }

  void changed(String line) {
    changed.add(oneLine(line));
  }

  void error(String line) {
    errors.add(oneLine(line));
  }

  void error(ConfigurationException wrong) {
    error(String.valueOf(wrong.getMessage()));
  }

  void doubt(String line) {
    doubts.add(oneLine(line));
  }

  void warn(String line) {
    warnings.add(oneLine(line));
  }

  void remark(String line) {
    remarks.add(oneLine(line));
  }

  void addAll(SettingsReport other) {
    errors.addAll(other.errors);
    doubts.addAll(other.doubts);
    warnings.addAll(other.warnings);
    remarks.addAll(other.remarks);
  }

  /** Returns the value read. Records an error and returns the substitute if the value is wrong. */
  <T> T read(Reading<T> reading, T substitute) {
    try {
      return reading.read();
    } catch (ConfigurationException e) {
      error(e);
      return substitute;
    }
  }

  private static String oneLine(String text) {
    return text.replaceAll("\\s*\\R\\s*", " ");
  }
}
