package io.leasehold.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.leasehold.client.Hold;
import io.leasehold.client.LeaseClient;
import io.leasehold.liquibase.LeaseLockService;
import io.leasehold.spring.boot.LeaseLocks;
import io.leasehold.spring.boot.LockBusyException;
import io.leasehold.testkit.LeaseholdCluster;
import io.netty.channel.Channel;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.sql.Connection;
import java.time.Duration;
import javax.sql.DataSource;
import liquibase.database.DatabaseFactory;
import liquibase.database.jvm.JdbcConnection;
import liquibase.lockservice.LockServiceFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** Tests a Spring Boot application with everything that the starter provides. */
@Timeout(120)
@Tag("tools")
final class ApplicationIT {
  @RegisterExtension static final LeaseholdCluster cluster = LeaseholdCluster.of(1);

  @AutoClose private static ConfigurableApplicationContext application;

  private final HttpClient http = HttpClient.newHttpClient();

  @BeforeAll
  static void start() {
    application =
        new SpringApplicationBuilder(Application.class)
            .run(
                "--leasehold.endpoints=" + cluster.connectString(),
                "--leasehold.locks.ttl=3s",
                "--leasehold.request-timeout=3s",
                "--spring.application.name=shop",
                "--spring.main.banner-mode=off",
                "--spring.data.jpa.repositories.enabled=false",
                "--spring.autoconfigure.exclude=org.springframework.boot.autoconfigure.orm.jpa.HibernateJpaAutoConfiguration,"
                    + "org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration",
                "--server.port=0",
                "--server.address=127.0.0.1",
                "--management.endpoints.web.exposure.include=*",
                "--management.endpoint.health.show-details=always",
                "--spring.datasource.url=jdbc:h2:mem:application",
                "--spring.liquibase.change-log=classpath:changelog.sql",
                "--spring.liquibase.analytics-enabled=false");
  }

  private static Jobs jobs() {
    return application.getBean(Jobs.class);
  }

  private HttpResponse<String> get(String path) throws IOException, InterruptedException {
    String port = application.getEnvironment().getRequiredProperty("local.server.port");
    return http.send(
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
            .timeout(Duration.ofSeconds(20))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private static LeaseClient client() {
    return application.getBean(LeaseClient.class);
  }

  @Test
  void clientBeanUsesTheApplicationName() {
    assertThat(client().name()).isEqualTo("shop");
    assertThat(client().cluster().leader()).isPresent();
  }

  @Test
  void aMethodRunsUnderItsLock() throws Exception {
    long first = jobs().token();
    assertThat(jobs().token()).isGreaterThan(first);
    try (Hold hold =
        client().tryHold("reports", Duration.ZERO, Duration.ofSeconds(10)).orElseThrow()) {
      assertThat(hold.isHeld()).isTrue();
      int runs = jobs().runs();
      assertThatThrownBy(jobs()::runIfFree).isInstanceOf(LockBusyException.class);
      assertThat(jobs().runs()).isEqualTo(runs);
      assertThatThrownBy(() -> jobs().answerIfFree()).isInstanceOf(LockBusyException.class);
    }
    int runs = jobs().runs();
    jobs().runIfFree();
    assertThat(jobs().runs()).isEqualTo(runs + 1);
    assertThat(jobs().answerIfFree()).isEqualTo("done");
  }

  @Test
  void theLockIsHeldUntilTheTransactionHasEnded() {
    assertThat(jobs().isHeldAfterCommit()).isCompletedWithValue(true);
  }

  @Test
  void guardedWorkPropagatesResultsAndExceptions() throws Exception {
    LeaseLocks locks = application.getBean(LeaseLocks.class);
    long token = locks.run("work", Hold::requireHeld);
    assertThat(token).isPositive();
    assertThat(locks.tryRun("work", Duration.ofSeconds(5), hold -> "done")).isTrue();
    assertThatThrownBy(
            () ->
                locks.run(
                    "work",
                    hold -> {
                      throw new IOException("on purpose");
                    }))
        .isInstanceOf(IOException.class);
  }

  @Test
  void scheduledJobsOfShedLockUseTheClient() {
    int ticks = jobs().ticks();
    await().atMost(Duration.ofSeconds(20)).until(() -> jobs().ticks() > ticks);
  }

  @Test
  void liquibaseLocksThroughTheClient() throws Exception {
    try (Connection connection = application.getBean(DataSource.class).getConnection()) {
      assertThat(
              LockServiceFactory.getInstance()
                  .getLockService(
                      DatabaseFactory.getInstance()
                          .findCorrectDatabaseImplementation(new JdbcConnection(connection))))
          .isInstanceOf(LeaseLockService.class);
    }
  }

  @Test
  void actuatorReportsClusterHealthAndClientMetrics() throws Exception {
    jobs().runIfFree();
    assertThat(get("/actuator/metrics/lease.client.leases").body()).contains("shop");
    assertThat(get("/actuator/metrics/lease.lock").statusCode()).isEqualTo(200);
    assertThat(get("/actuator/health").body()).contains("\"leasehold\":{", "leasesKept");
    assertThat(get("/actuator/health/leasehold").statusCode()).isEqualTo(200);
    cluster.members().forEach(cluster::pause);
    assertThat(get("/actuator/health/leasehold").statusCode()).isEqualTo(503);
    cluster.restore();
    await()
        .atMost(Duration.ofSeconds(20))
        .until(() -> get("/actuator/health/leasehold").statusCode() == 200);
  }

  /**
   * The client brings its own gRPC, Netty and protobuf; the application has Spring Boot's versions.
   */
  @Test
  void theApplicationsGrpcAndNettyWorkBesideTheClient() throws Exception {
    String netty = Channel.class.getProtectionDomain().getCodeSource().getLocation().getPath();
    String line = SpringBootVersion.getVersion().startsWith("3.") ? "4.1." : "4.2.";
    assertThat(netty).contains("netty-transport-" + line);
    try (Greeter greeter = Greeter.start()) {
      // Reactor Netty serves the request, which takes a lock of the cluster.
      HttpResponse<String> token = get("/token");
      assertThat(token.statusCode()).isEqualTo(200);
      assertThat(greeter.greet(token.body())).isEqualTo("hello " + token.body());
      assertThat(Long.parseLong(token.body())).isPositive();
    }
  }
}
