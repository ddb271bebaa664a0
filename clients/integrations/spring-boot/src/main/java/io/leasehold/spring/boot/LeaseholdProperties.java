package io.leasehold.spring.boot;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.style.ToStringCreator;

/**
 * Holds the client's settings.
 *
 * @param endpoints Members of the cluster, as host:port or URL.
 * @param name Name that identifies this client as the holder of a lock. Defaults to the
 *     application's name.
 * @param namespace Prefix that is added transparently to all keys, such as team-a/.
 * @param username Login user of the cluster. Requires a password. If not set, members identify the
 *     client by the certificate in its SSL bundle.
 * @param password Password of the user.
 * @param requestTimeout How long a request may take in total, across all members.
 * @param connectTimeout How long connecting to one member may take.
 * @param ssl TLS.
 * @param locks Locks that methods run under.
 * @param allowUnfencedDatabases Whether fenced transactions accept H2 and SQLite, where they cannot
 *     stop a former holder. For tests only.
 * @param passwordFile File with the password of the user, which is read again for each login.
 */
@ConfigurationProperties("leasehold")
public record LeaseholdProperties(
    @DefaultValue List<String> endpoints,
    @Nullable String name,
    @DefaultValue("") String namespace,
    @Nullable String username,
    @Nullable String password,
    @DefaultValue("10s") Duration requestTimeout,
    @DefaultValue("2s") Duration connectTimeout,
    @DefaultValue Ssl ssl,
    @DefaultValue Locks locks,
    @Nullable Boolean allowUnfencedDatabases,
    @Nullable String passwordFile) {
  public LeaseholdProperties {
    endpoints = List.copyOf(endpoints);
  }

  /** Returns all settings but the password. */
  @Override
  public String toString() {
    return new ToStringCreator(this)
        .append("endpoints", endpoints)
        .append("name", name)
        .append("namespace", namespace)
        .append("username", username)
        .append("passwordFile", passwordFile)
        .append("requestTimeout", requestTimeout)
        .append("connectTimeout", connectTimeout)
        .append("ssl", ssl)
        .append("locks", locks)
        .append("allowUnfencedDatabases", allowUnfencedDatabases)
        .toString();
  }

  /**
   * Holds the TLS settings.
   *
   * @param bundle Name of the SSL bundle with the client's key and trust material. Without one,
   *     https URLs are checked against the authorities that the JVM trusts.
   */
  public record Ssl(@Nullable String bundle) {}

  /**
   * Holds the settings for {@link Locked} methods and {@link LeaseLocks}.
   *
   * @param prefix Prefix of lock names in the cluster.
   * @param ttl How long a lock outlives an application that dies. Does not limit how long a method
   *     may run, because the lock is renewed.
   */
  public record Locks(@DefaultValue("") String prefix, @DefaultValue("10s") Duration ttl) {}
}
