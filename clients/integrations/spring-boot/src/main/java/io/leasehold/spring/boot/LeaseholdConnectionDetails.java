package io.leasehold.spring.boot;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;
import org.springframework.boot.ssl.SslBundle;

/** Provides the cluster's connection details, from properties or from a test container. */
public interface LeaseholdConnectionDetails extends ConnectionDetails {
  /** Returns the members of the cluster, as {@code host:port} or URL. */
  List<String> getEndpoints();

  /** Returns the user as which the client logs in, or null if it does not log in. */
  default @Nullable String getUsername() {
    return null;
  }

  /** Returns the password of the user, or null if the client does not log in. */
  default @Nullable String getPassword() {
    return null;
  }

  /** Returns the file from which each login reads the password, or null if there is none. */
  default @Nullable Path getPasswordFile() {
    return null;
  }

  /** Returns the client's key and trust material, or null if it has none of its own. */
  default @Nullable SslBundle getSslBundle() {
    return null;
  }

  /** Registers a handler for each reload of the SSL bundle. Called only if there is a bundle. */
  default void onSslBundleUpdate(Consumer<SslBundle> handler) {}
}
