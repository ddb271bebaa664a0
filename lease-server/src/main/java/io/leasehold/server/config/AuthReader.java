package io.leasehold.server.config;

import static io.leasehold.server.config.ConfigurationReader.wrong;

import io.leasehold.server.config.Settings.Setting;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Parses the command-line options for authentication and the audit log. The options on tokens are
 * those of etcd.
 */
final class AuthReader {
  private static final List<String> METHODS =
      List.of(
          "RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512", "HS256",
          "HS384", "HS512");

  private static final List<String> JWT_PARTS =
      List.of("sign-method", "pub-key", "priv-key", "jwks", "user-claim", "audience", "ttl");

  private static final int COST_MIN = 4;

  /**
   * At this cost a login takes tens of seconds of CPU time; above it, logins would never finish.
   */
  private static final int COST_MAX = 17;

  private static final int AUDIT_FILE_BYTES_MIN = 4096;
  private static final int AUDIT_FILES_MAX = 10_000;

  private final Settings settings;

  AuthReader(Settings settings) {
    this.settings = settings;
  }

  AuthSettings read() throws ConfigurationException {
    Setting auditLog = given(Option.AUDIT_LOG);
    return new AuthSettings(
        tokens(),
        (int) number(Option.BCRYPT_COST, COST_MIN, COST_MAX),
        certificateName(),
        auditLog.value().isEmpty() ? null : path(auditLog, auditLog.value()),
        bytes(Option.AUDIT_LOG_MAX_BYTES),
        (int) number(Option.AUDIT_LOG_FILES, 1, AUDIT_FILES_MAX));
  }

  private CertificateName certificateName() throws ConfigurationException {
    Setting setting = given(Option.CLIENT_CERT_USER);
    for (CertificateName name : CertificateName.values()) {
      if (name.name().equalsIgnoreCase(setting.value())) {
        return name;
      }
    }
    throw wrong(setting, "not one of cn, dns, email, uri", "choose one of them");
  }

  private TokenSettings tokens() throws ConfigurationException {
    Setting setting = given(Option.AUTH_TOKEN);
    long ttlMillis = TimeUnit.SECONDS.toMillis(number(Option.AUTH_TOKEN_TTL, 1, Integer.MAX_VALUE));
    String[] parts = setting.value().split(",", -1);
    String kind = parts[0].strip().toLowerCase(Locale.ROOT);
    if (kind.equals("simple") && parts.length == 1) {
      return TokenSettings.simple(ttlMillis);
    }
    if (!kind.equals("jwt")) {
      throw wrong(setting, "not a kind of token", "write simple, or jwt,sign-method=...");
    }
    Map<String, String> given = new LinkedHashMap<>();
    for (int i = 1; i < parts.length; i++) {
      int equals = parts[i].indexOf('=');
      String name = equals < 0 ? parts[i] : parts[i].substring(0, equals).strip();
      if (equals < 0 || !JWT_PARTS.contains(name)) {
        throw wrong(
            setting,
            parts[i] + " is not known",
            "write NAME=VALUE with " + String.join(", ", JWT_PARTS));
      }
      given.put(name, parts[i].substring(equals + 1).strip());
    }
    return jwt(setting, given, ttlMillis);
  }

  private static TokenSettings jwt(Setting setting, Map<String, String> given, long ttlMillis)
      throws ConfigurationException {
    String method = given.get("sign-method");
    boolean hasIssuer = given.containsKey("jwks");
    if ((method == null) != hasIssuer) {
      throw wrong(
          setting,
          method == null ? "says nothing of keys" : "two ways to verify tokens",
          "give either sign-method with its keys, or jwks=FILE");
    }
    if (method != null && !METHODS.contains(method.toUpperCase(Locale.ROOT))) {
      throw wrong(setting, method + " is not known", "write one of " + String.join(", ", METHODS));
    }
    String ttl = given.get("ttl");
    OptionalLong ttlGiven = ttl == null ? OptionalLong.of(ttlMillis) : Quantities.millis(ttl);
    if (ttlGiven.isEmpty() || ttlGiven.getAsLong() <= 0) {
      throw wrong(setting, "ttl is not a duration", "write 5m or 1h");
    }
    return new TokenSettings(
        method == null ? null : method.toUpperCase(Locale.ROOT),
        path(setting, given.get("pub-key")),
        path(setting, given.get("priv-key")),
        path(setting, given.get("jwks")),
        given.getOrDefault("user-claim", "username"),
        given.get("audience"),
        ttlGiven.getAsLong());
  }

  private static @Nullable Path path(Setting setting, @Nullable String text)
      throws ConfigurationException {
    if (text == null) {
      return null;
    }
    try {
      return Path.of(text);
    } catch (InvalidPathException e) {
      throw wrong(setting, text + " is not a path", "name a file");
    }
  }

  private long number(Option option, long min, long max) throws ConfigurationException {
    Setting setting = given(option);
    return ConfigurationReader.within(setting, Quantities.number(setting.value()), min, max);
  }

  private long bytes(Option option) throws ConfigurationException {
    Setting setting = given(option);
    return ConfigurationReader.within(
        setting, Quantities.bytes(setting.value()), AUDIT_FILE_BYTES_MIN, Long.MAX_VALUE);
  }

  private Setting given(Option option) {
    Setting setting = settings.get(option);
    return setting == null ? new Setting(option.defaultValue(), "--" + option.flag()) : setting;
  }
}
