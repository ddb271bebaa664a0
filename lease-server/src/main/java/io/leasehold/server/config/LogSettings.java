package io.leasehold.server.config;

/** Holds the settings of the process's log. */
public record LogSettings(String level, Format format) {
  /** Selects how log lines look. */
  public enum Format {
    TEXT,
    JSON
  }
}
