package io.leasehold.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.client.Bytes;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseholdException;
import io.leasehold.spring.boot.LeaseholdAutoConfiguration;
import io.leasehold.spring.boot.LeaseholdConnectionDetails;
import io.leasehold.spring.boot.LeaseholdProperties;
import io.leasehold.testkit.LeaseholdCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Tests an application against a cluster with mutual TLS and users. */
@Timeout(60)
@Tag("tools")
final class SecuredClusterIT {
  private static final String USER = "billing";
  private static final String PASSWORD = "top-secret";
  private static final Bytes KEY = Bytes.of("billing/next");
  private static final Bytes VALUE = Bytes.of("17");

  @RegisterExtension
  static final LeaseholdCluster cluster =
      LeaseholdCluster.of(1).withTls().withUser(USER, PASSWORD, "billing/");

  /** Returns an application whose certificate names a user. */
  private static ApplicationContextRunner application(String certificateOf) {
    Path files = cluster.clientFiles(certificateOf);
    String bundle = "spring.ssl.bundle.pem.cluster.";
    return new ApplicationContextRunner()
        .withConfiguration(
            AutoConfigurations.of(SslAutoConfiguration.class, LeaseholdAutoConfiguration.class))
        .withPropertyValues(
            "leasehold.endpoints=" + cluster.connectString(),
            "leasehold.ssl.bundle=cluster",
            bundle + "truststore.certificate=file:" + files.resolve("ca.pem"),
            bundle + "keystore.certificate=file:" + files.resolve("client.pem"),
            bundle + "keystore.private-key=file:" + files.resolve("client.key"));
  }

  @Test
  void theCertificateInTheBundleNamesTheUser() {
    application(USER).run(context -> context.getBean(LeaseClient.class).keys().put(KEY, VALUE));
  }

  @Test
  void thePropertiesNameTheUser() {
    application("nobody")
        .withPropertyValues("leasehold.username=" + USER, "leasehold.password=" + PASSWORD)
        .run(
            context -> {
              LeaseClient client = context.getBean(LeaseClient.class);
              client.keys().put(KEY, VALUE);
              assertThatThrownBy(() -> client.keys().put(Bytes.of("other"), VALUE))
                  .isInstanceOf(LeaseholdException.class)
                  .hasMessageContaining("permission denied");
            });
  }

  @Test
  void thePasswordFileIsReadForEachLogin(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("password"), "outdated\n");
    application("nobody")
        .withPropertyValues("leasehold.username=" + USER, "leasehold.password-file=" + file)
        .run(
            context -> {
              LeaseClient client = context.getBean(LeaseClient.class);
              assertThatThrownBy(() -> client.keys().put(KEY, VALUE))
                  .hasMessageContaining("authentication failed");
              Files.writeString(file, PASSWORD + "\n");
              client.keys().put(KEY, VALUE);
            });
  }

  @Test
  void theEnvironmentNamesTheUser() {
    Map<String, Object> environment =
        Map.of("LEASEHOLD_USERNAME", USER, "LEASEHOLD_PASSWORD", PASSWORD);
    application("nobody")
        .withInitializer(
            context ->
                context
                    .getEnvironment()
                    .getPropertySources()
                    .addFirst(
                        new SystemEnvironmentPropertySource("test-systemEnvironment", environment)))
        .run(context -> context.getBean(LeaseClient.class).keys().put(KEY, VALUE));
  }

  @Test
  void emptyPropertiesNameNoUser() {
    application(USER)
        .withPropertyValues("leasehold.username=", "leasehold.password=")
        .run(context -> context.getBean(LeaseClient.class).keys().put(KEY, VALUE));
  }

  @Test
  void textsOfTheSettingsDoNotContainThePassword() {
    application("nobody")
        .withPropertyValues("leasehold.username=" + USER, "leasehold.password=" + PASSWORD)
        .run(
            context -> {
              LeaseholdProperties properties = context.getBean(LeaseholdProperties.class);
              assertThat(properties.password()).isEqualTo(PASSWORD);
              assertThat(properties.toString()).contains(USER).doesNotContain(PASSWORD);
              assertThat(context.getBean(LeaseholdConnectionDetails.class).toString())
                  .contains(USER)
                  .doesNotContain(PASSWORD);
            });
  }
}
