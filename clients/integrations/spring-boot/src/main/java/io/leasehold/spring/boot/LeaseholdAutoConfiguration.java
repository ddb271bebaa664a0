package io.leasehold.spring.boot;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseClientMetrics;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.observation.ObservationRegistry;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/**
 * Creates a {@link LeaseClient} and {@link LeaseLocks} when endpoints are set.
 *
 * <p>Beans that depend on the client are closed before it, so leaderships and registrations are
 * released in order.
 */
@AutoConfiguration
@Conditional(OnCluster.class)
@EnableConfigurationProperties(LeaseholdProperties.class)
public final class LeaseholdAutoConfiguration {
  @Bean
  @ConditionalOnMissingBean
  LeaseholdConnectionDetails leaseholdConnectionDetails(
      LeaseholdProperties properties, ObjectProvider<SslBundles> bundles) {
    return new ConfiguredConnection(properties, bundles);
  }

  /** Is the connection that the properties describe. */
  private record ConfiguredConnection(
      LeaseholdProperties properties, ObjectProvider<SslBundles> bundles)
      implements LeaseholdConnectionDetails {
    @Override
    public List<String> getEndpoints() {
      return properties.endpoints();
    }

    @Override
    public @Nullable String getUsername() {
      return properties.username();
    }

    @Override
    public @Nullable String getPassword() {
      return properties.password();
    }

    @Override
    public @Nullable Path getPasswordFile() {
      String file = properties.passwordFile();
      return file == null || file.isBlank() ? null : Path.of(file);
    }

    @Override
    public @Nullable SslBundle getSslBundle() {
      return bundleName().isBlank() ? null : bundles.getObject().getBundle(bundleName());
    }

    @Override
    public void onSslBundleUpdate(Consumer<SslBundle> handler) {
      bundles.getObject().addBundleUpdateHandler(bundleName(), handler);
    }

    private String bundleName() {
      return requireNonNullElse(properties.ssl().bundle(), "");
    }
  }

  @Bean
  @ConditionalOnMissingBean
  LeaseClient leaseClient(
      LeaseholdProperties properties,
      LeaseholdConnectionDetails connection,
      Environment environment,
      ObjectProvider<LeaseClientCustomizer> customizers) {
    requireChosenNamespace(environment);
    String name = properties.name();
    LeaseClient.Builder builder =
        LeaseClient.builder(connection.getEndpoints().toArray(String[]::new))
            .name(name == null ? environment.getProperty("spring.application.name", "") : name)
            .namespace(properties.namespace())
            .requestTimeout(properties.requestTimeout())
            .connectTimeout(properties.connectTimeout());
    Boolean allowsUnfenced = properties.allowUnfencedDatabases();
    if (allowsUnfenced != null) {
      builder.allowUnfencedDatabases(allowsUnfenced);
    }
    SslBundle bundle = connection.getSslBundle();
    if (bundle != null) {
      AtomicReference<SSLContext> latest = new AtomicReference<>(bundle.createSslContext());
      connection.onSslBundleUpdate(reloaded -> latest.set(reloaded.createSslContext()));
      builder.tls(new ReloadedSslContext(() -> requireNonNull(latest.get())));
      if (bundle.getOptions().isSpecified()) {
        LogFactory.getLog(getClass())
            .warn(
                "the client ignores the ciphers and protocols of leasehold.ssl.bundle; set them on the members");
      }
    }
    logIn(builder, connection);
    customizers.orderedStream().forEach(customizer -> customizer.customize(builder));
    return builder.build();
  }

  /**
   * The other clients take their namespace from a variable. Ignoring it would let two environments
   * share their locks, and applying it would rename the locks in the middle of a deployment.
   */
  private static void requireChosenNamespace(Environment environment) {
    if (!environment.getProperty("LEASE_CLIENT_NAMESPACE", "").isEmpty()
        && !environment.containsProperty("leasehold.namespace")) {
      throw new IllegalStateException(
          "LEASE_CLIENT_NAMESPACE is set, but Spring takes its namespace from leasehold.namespace."
              + " Set leasehold.namespace=${LEASE_CLIENT_NAMESPACE}. That renames all locks and runs,"
              + " so first stop the instances that run without it. To keep their names instead, set"
              + " leasehold.namespace to an empty value");
    }
  }

  /** Sets the user, unless name and password are empty, as a placeholder's default may be. */
  private static void logIn(LeaseClient.Builder builder, LeaseholdConnectionDetails connection) {
    String user = requireNonNullElse(connection.getUsername(), "");
    String password = requireNonNullElse(connection.getPassword(), "");
    Path file = connection.getPasswordFile();
    if (file != null && !password.isEmpty()) {
      throw new IllegalArgumentException(
          "set either leasehold.password or leasehold.password-file");
    }
    if (user.isEmpty() != (password.isEmpty() && file == null)) {
      String source = file == null ? "leasehold.password" : "leasehold.password-file";
      throw new IllegalArgumentException(
          user.isEmpty()
              ? source + " is set without leasehold.username"
              : "leasehold.username is set without leasehold.password or leasehold.password-file");
    }
    if (file != null) {
      builder.user(user, file);
    } else if (!user.isEmpty()) {
      builder.user(user, password);
    }
  }

  @Bean
  @ConditionalOnMissingBean
  LeaseLocks leaseLocks(
      LeaseClient client,
      LeaseholdProperties properties,
      ObjectProvider<ObservationRegistry> observations) {
    return new LeaseLocks(
        client,
        properties.locks().prefix(),
        properties.locks().ttl(),
        observations.getIfAvailable(() -> ObservationRegistry.NOOP));
  }

  /** Shows the client's figures where there is Micrometer. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MeterBinder.class)
  static class Metrics {
    @Bean
    @ConditionalOnMissingBean
    LeaseClientMetrics leaseClientMetrics(LeaseClient client) {
      return new LeaseClientMetrics(client);
    }
  }
}
