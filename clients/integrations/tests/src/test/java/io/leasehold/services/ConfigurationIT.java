package io.leasehold.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.leasehold.client.Hold;
import io.leasehold.client.LeaseClient;
import io.leasehold.shedlock.LeaseLockProvider;
import io.leasehold.spring.boot.LeaseClientCustomizer;
import io.leasehold.spring.boot.LeaseLocks;
import io.leasehold.spring.boot.LeaseholdAutoConfiguration;
import io.leasehold.spring.boot.LeaseholdConnectionDetails;
import io.leasehold.spring.boot.LeaseholdFrameworksAutoConfiguration;
import io.leasehold.spring.boot.Locked;
import io.leasehold.spring.boot.LockedAutoConfiguration;
import io.leasehold.spring.boot.Partitioned;
import io.leasehold.spring.integration.LeaseLockRegistry;
import io.leasehold.testkit.LeaseholdCluster;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Tests when the client is created, and from which settings. */
@Timeout(60)
@Tag("tools")
final class ConfigurationIT {
  @RegisterExtension static final LeaseholdCluster cluster = LeaseholdCluster.of(1);

  private final ApplicationContextRunner application =
      new ApplicationContextRunner()
          .withConfiguration(
              AutoConfigurations.of(
                  SslAutoConfiguration.class,
                  LeaseholdAutoConfiguration.class,
                  LockedAutoConfiguration.class,
                  LeaseholdFrameworksAutoConfiguration.class));

  @Test
  void noBeansAreCreatedWithoutEndpoints() {
    application.run(
        context ->
            assertThat(context)
                .hasNotFailed()
                .doesNotHaveBean(LeaseClient.class)
                .doesNotHaveBean(LeaseLocks.class)
                .doesNotHaveBean(LeaseLockProvider.class));
  }

  @Test
  void emptyPlaceholdersCountAsNotSet() {
    application
        .withPropertyValues("leasehold.endpoints=")
        .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(LeaseClient.class));
    application
        .withPropertyValues(
            "leasehold.endpoints=" + cluster.connectString(), "leasehold.ssl.bundle=")
        .run(context -> assertThat(context).hasSingleBean(LeaseClient.class));
  }

  @Test
  void theNamespaceOfTheOtherClientsIsNeitherIgnoredNorAppliedInSilence() {
    ApplicationContextRunner staging =
        application.withPropertyValues(
            "leasehold.endpoints=" + cluster.connectString(), "LEASE_CLIENT_NAMESPACE=staging/");
    staging.run(
        context ->
            assertThat(context)
                .getFailure()
                .rootCause()
                .hasMessageContaining("leasehold.namespace"));
    staging
        .withPropertyValues("leasehold.namespace=${LEASE_CLIENT_NAMESPACE}")
        .run(context -> context.getBean(LeaseClient.class).keys().put("chosen", "yes"));
    staging
        .withPropertyValues("leasehold.namespace=")
        .run(
            context ->
                assertThat(context.getBean(LeaseClient.class).keys().get("staging/chosen"))
                    .contains("yes"));
  }

  @Test
  void locksOutliveTheBeansThatUseThem() {
    application
        .withPropertyValues("leasehold.endpoints=" + cluster.connectString())
        .withBean("backup", Backup.class)
        .run(
            context ->
                assertThat(
                        context
                            .getSourceApplicationContext()
                            .getBeanFactory()
                            .getDependentBeans("leaseLocks"))
                    .contains("backup"));
  }

  /** Has a partitioned method. */
  public static class Orders {
    final Set<Integer> consuming = ConcurrentHashMap.newKeySet();

    @Partitioned(value = "orders", count = "${count:3}", instance = "${instance:}")
    void consume(int partition, Hold hold) throws Exception {
      consuming.add(partition);
      var unused = hold.handOverRequested().get();
      consuming.remove(partition);
    }
  }

  @Test
  void aPartitionedMethodRunsForEachPartitionUntilTheApplicationStops() {
    Orders orders = new Orders();
    ApplicationContextRunner unconnected = application.withBean(Orders.class, () -> orders);
    ApplicationContextRunner connected =
        unconnected.withPropertyValues("leasehold.endpoints=" + cluster.connectString());
    connected
        .withPropertyValues("instance=first")
        .run(context -> await().until(() -> orders.consuming.equals(Set.of(0, 1, 2))));
    assertThat(orders.consuming).isEmpty();
    // The first instance is away, for its grace.
    connected
        .withPropertyValues("count=4")
        .run(context -> assertThat(context).getFailure().hasStackTraceContaining("first has 3"));
    unconnected.run(
        context ->
            assertThat(context).getFailure().hasStackTraceContaining("endpoints is not set"));
  }

  @Test
  void endpointsAreEnough() {
    application
        .withPropertyValues("leasehold.endpoints=" + cluster.connectString())
        .run(
            context ->
                assertThat(context)
                    .hasSingleBean(LeaseClient.class)
                    .hasSingleBean(LeaseLocks.class)
                    .hasSingleBean(LeaseLockProvider.class)
                    .hasSingleBean(LeaseLockRegistry.class));
  }

  @Test
  void endpointsMayBeAnIndexedList() {
    application
        .withPropertyValues("leasehold.endpoints[0]=" + cluster.connectString())
        .run(context -> assertThat(context).hasSingleBean(LeaseClient.class));
  }

  @Test
  void customizerOverridesProperties() {
    LeaseClientCustomizer customizer = builder -> builder.name("customized");
    application
        .withPropertyValues(
            "leasehold.endpoints=" + cluster.connectString(), "leasehold.name=configured")
        .withBean(LeaseClientCustomizer.class, () -> customizer)
        .run(
            context ->
                assertThat(context.getBean(LeaseClient.class).name()).isEqualTo("customized"));
  }

  @Test
  void connectionDetailsBeanReplacesEndpoints() {
    LeaseholdConnectionDetails connection = cluster::endpoints;
    application
        .withBean(LeaseholdConnectionDetails.class, () -> connection)
        .run(context -> assertThat(context).hasSingleBean(LeaseClient.class));
  }

  @Test
  void aBadEndpointIsNamedWhenTheApplicationStarts() {
    application
        .withPropertyValues("leasehold.endpoints=host:port")
        .run(
            context ->
                assertThat(context).getFailure().rootCause().hasMessageContaining("host:port"));
  }

  @Test
  void missingSslBundleFailsStartupWithItsName() {
    application
        .withPropertyValues(
            "leasehold.endpoints=" + cluster.connectString(), "leasehold.ssl.bundle=missing")
        .run(
            context ->
                assertThat(context).getFailure().rootCause().hasMessageContaining("missing"));
  }

  @Test
  void aUserWithoutAPasswordIsRefusedAndAPasswordWithoutAUser() {
    for (String property : List.of("leasehold.username", "leasehold.password")) {
      application
          .withPropertyValues(
              "leasehold.endpoints=" + cluster.connectString(), property + "=only-one")
          .run(
              context ->
                  assertThat(context)
                      .getFailure()
                      .rootCause()
                      .hasMessageStartingWith(property + " is set without")
                      .hasMessageNotContaining("only-one"));
    }
  }

  @Test
  void anApplicationThatStopsLeavesNoLease() {
    try (LeaseClient client = LeaseClient.connect(cluster.connectString())) {
      // Other tests stop while a grant is in flight; such a lease holds nothing and expires.
      await().atMost(Duration.ofSeconds(30)).until(() -> client.leases().list().isEmpty());
    }
    application
        .withPropertyValues("leasehold.endpoints=" + cluster.connectString())
        .run(
            context ->
                assertThat(
                        context
                            .getBean(LeaseLocks.class)
                            .tryRun("l", Duration.ofSeconds(10), hold -> true))
                    .isTrue());
    try (LeaseClient client = LeaseClient.connect(cluster.connectString())) {
      // Sooner than the leases would expire without a revoke.
      await().atMost(Duration.ofSeconds(5)).until(() -> client.leases().list().isEmpty());
    }
  }

  @Test
  void configurationMetadataListsTheProperties() throws IOException {
    List<String> all = new ArrayList<>();
    for (URL file :
        Collections.list(
            getClass()
                .getClassLoader()
                .getResources("META-INF/spring-configuration-metadata.json"))) {
      try (InputStream content = file.openStream()) {
        all.add(new String(content.readAllBytes(), StandardCharsets.UTF_8));
      }
    }
    assertThat(String.join("", all))
        .contains(
            "\"leasehold.endpoints\"",
            "\"leasehold.locks.ttl\"",
            "\"leasehold.ssl.bundle\"",
            "\"leasehold.username\"",
            "\"leasehold.password\"");
  }

  /** A bean with a method that needs a lock. */
  public static class Backup {
    @Locked("nightly")
    public void run() {}
  }

  @Test
  void aLockedMethodDoesNotRunWithoutEndpoints() {
    application
        .withBean(Backup.class)
        .run(
            context ->
                assertThatThrownBy(context.getBean(Backup.class)::run)
                    .hasMessageContaining("leasehold.endpoints is not set"));
  }
}
