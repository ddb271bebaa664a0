package io.leasehold.server.config;

import io.leasehold.server.config.Settings.Setting;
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
  private final Values values;
  private final SettingsReport report;

  AuthReader(Settings settings, SettingsReport report) {
    this.settings = settings;
    this.values = new Values(settings, report);
    this.report = report;
  }

  AuthSettings read(Map<String, String> environment) {
    long ttlSeconds = values.seconds(Option.AUTH_TOKEN_TTL, 0, Integer.MAX_VALUE);
    long ttlMillis =
        TimeUnit.SECONDS.toMillis(
            values.limited(Option.AUTH_TOKEN_TTL, ttlSeconds, 1, Integer.MAX_VALUE));
    return new AuthSettings(
        report.read(() -> tokens(ttlMillis), TokenSettings.simple(ttlMillis)),
        (int) values.number(Option.BCRYPT_COST, COST_MIN, COST_MAX),
        CertificateName.valueOf(
            values
                .oneOf(Option.CLIENT_CERT_USER, "cn", "dns", "email", "uri")
                .toUpperCase(Locale.ROOT)),
        rootPassword(environment),
        values.file(Option.AUDIT_LOG),
        values.bytes(Option.AUDIT_LOG_MAX_BYTES, AUDIT_FILE_BYTES_MIN, Long.MAX_VALUE),
        (int) values.number(Option.AUDIT_LOG_FILES, 1, AUDIT_FILES_MAX));
  }

  private @Nullable RootPassword rootPassword(Map<String, String> environment) {
    try {
      return RootPassword.of(environment);
    } catch (ConfigurationException e) {
      report.error(e);
      return null;
    }
  }

  private TokenSettings tokens(long ttlMillis) throws ConfigurationException {
    Setting setting = settings.given(Option.AUTH_TOKEN);
    String[] parts = setting.value().split(",", -1);
    String kind = parts[0].strip().toLowerCase(Locale.ROOT);
    if (kind.equals("simple") && parts.length == 1) {
      return TokenSettings.simple(ttlMillis);
    }
    if (!kind.equals("jwt")) {
      throw setting.wrong("unknown token type", "use simple, or jwt,sign-method=...");
    }
    Map<String, String> given = new LinkedHashMap<>();
    for (int i = 1; i < parts.length; i++) {
      int equals = parts[i].indexOf('=');
      String name = equals < 0 ? parts[i] : parts[i].substring(0, equals).strip();
      if (equals < 0 || !JWT_PARTS.contains(name)) {
        throw setting.wrong(
            "unknown option " + parts[i],
            "use NAME=VALUE, where NAME is one of " + String.join(", ", JWT_PARTS));
      }
      given.put(name, parts[i].substring(equals + 1).strip());
    }
    return jwt(setting, given, ttlMillis);
  }

  private TokenSettings jwt(Setting setting, Map<String, String> given, long ttlMillis)
      throws ConfigurationException {
    String method = given.get("sign-method");
    boolean hasIssuer = given.containsKey("jwks");
    if ((method == null) != hasIssuer) {
      throw setting.wrong(
          method == null ? "specifies no keys" : "has both sign-method and jwks",
          "specify either sign-method with its keys, or jwks=FILE");
    }
    if (method != null && !METHODS.contains(method.toUpperCase(Locale.ROOT))) {
      throw setting.wrong(
          "unknown sign-method " + method, "use one of " + String.join(", ", METHODS));
    }
    if (hasIssuer && given.getOrDefault("audience", "").isEmpty()) {
      throw setting.wrong(
          "has no audience, so tokens that were issued for other services would be accepted",
          "add audience=NAME with the aud claim of the tokens for this cluster");
    }
    String ttl = given.get("ttl");
    OptionalLong ttlGiven = ttl == null ? OptionalLong.of(ttlMillis) : Quantities.millis(ttl);
    if (ttlGiven.isEmpty() || ttlGiven.getAsLong() <= 0) {
      throw setting.wrong("ttl is not a duration", "use 5m or 1h");
    }
    return new TokenSettings(
        method == null ? null : method.toUpperCase(Locale.ROOT),
        values.path(setting, given.get("pub-key")),
        values.path(setting, given.get("priv-key")),
        values.path(setting, given.get("jwks")),
        given.getOrDefault("user-claim", "username"),
        given.get("audience"),
        ttlGiven.getAsLong());
  }
}
