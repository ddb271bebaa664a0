package io.leasehold.testcontainers;

import io.leasehold.spring.boot.LeaseholdConnectionDetails;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionDetailsFactory;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionSource;

/** Connects Spring Boot to a {@link LeaseholdContainer} that is a {@code ServiceConnection}. */
final class LeaseholdServiceConnection
    extends ContainerConnectionDetailsFactory<LeaseholdContainer, LeaseholdConnectionDetails> {
  @Override
  protected LeaseholdConnectionDetails getContainerConnectionDetails(
      ContainerConnectionSource<LeaseholdContainer> source) {
    return new ContainerConnection(source);
  }

  /** Says where the member is, once it runs. */
  private static final class ContainerConnection
      extends ContainerConnectionDetails<LeaseholdContainer> implements LeaseholdConnectionDetails {
    ContainerConnection(ContainerConnectionSource<LeaseholdContainer> source) {
      super(source);
    }

    @Override
    public List<String> getEndpoints() {
      return List.of(getContainer().endpoint());
    }

    @Override
    public @Nullable SslBundle getSslBundle() {
      return super.getSslBundle();
    }
  }
}
