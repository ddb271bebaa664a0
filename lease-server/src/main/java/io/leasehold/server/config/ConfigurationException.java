package io.leasehold.server.config;

/** Reports settings that cannot be used. The message has one line for each. */
public final class ConfigurationException extends Exception {
  private static final long serialVersionUID = 1;

  public ConfigurationException(String message) {
    super(message, null, false, false);
  }
}
