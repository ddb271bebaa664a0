package io.leasehold.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.client.ClusterMember;
import io.leasehold.client.EndpointReport;
import io.leasehold.client.Hold;
import io.leasehold.client.LeaseClient;
import io.leasehold.testcontainers.LeaseholdContainer;
import io.leasehold.testcontainers.LeaseholdContainers;
import java.time.Duration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.testcontainers.DockerClientFactory;

/** Tests members in containers, using the locally available image. */
@Tag("containers")
@Timeout(300)
final class TestcontainersIT {
  private static final Duration TTL = Duration.ofSeconds(5);

  @BeforeAll
  static void requireEngine() {
    assumeTrue(
        DockerClientFactory.instance().isDockerAvailable(), "no container engine can be reached");
  }

  private static void assertThatItServes(LeaseClient client) throws InterruptedException {
    try (Hold hold = client.tryHold("it", Duration.ofSeconds(20), TTL).orElseThrow()) {
      assertThat(hold.confirmHeld()).isTrue();
    }
  }

  @Test
  void singleMemberServesAtItsAdvertisedUrl() throws Exception {
    try (LeaseholdContainer member = new LeaseholdContainer()) {
      member.start();
      try (LeaseClient client = LeaseClient.connect(member.endpoint())) {
        assertThatItServes(client);
        assertThat(client.cluster().members())
            .flatExtracting(ClusterMember::clientUrls)
            .containsExactly("http://" + member.endpoint());
      }
    }
  }

  @Test
  void threeMembersAreACluster() throws Exception {
    LeaseholdContainers cluster = LeaseholdContainers.of(3);
    cluster.start();
    try (LeaseClient client = LeaseClient.connect(cluster.connectString())) {
      assertThatItServes(client);
      assertThat(client.cluster().reports()).hasSize(3).allMatch(EndpointReport::isHealthy);
    } finally {
      cluster.stop();
    }
  }

  @Test
  void missingImageErrorNamesTheBuildCommand() {
    try (LeaseholdContainer member = new LeaseholdContainer("leasehold:missing")) {
      assertThatThrownBy(member::start).hasMessageContaining("make image");
    }
  }

  /** An application whose member is a container. */
  @SpringBootConfiguration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  static class WithContainer {
    @Bean
    @ServiceConnection
    LeaseholdContainer member() {
      return new LeaseholdContainer();
    }
  }

  @Test
  void springBootConnectsToAContainer() throws Exception {
    try (ConfigurableApplicationContext application =
        new SpringApplicationBuilder(WithContainer.class)
            .web(WebApplicationType.NONE)
            .run("--spring.liquibase.enabled=false", "--spring.datasource.url=jdbc:h2:mem:c")) {
      assertThatItServes(application.getBean(LeaseClient.class));
    }
  }
}
