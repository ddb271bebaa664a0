package io.leasehold.server.wiring;

import io.leasehold.server.auth.AuthBootstrap;
import io.leasehold.server.config.RootPassword;
import io.leasehold.server.config.ServerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the root password at the first start of a member that founds a cluster. A marker file
 * makes the next start finish the work if this one is interrupted. Used by the starting thread.
 */
public final class FirstStart {
  private static final Logger LOG = LoggerFactory.getLogger(FirstStart.class);

  private final Path marker;

  /** Null if this start applies no password. */
  private final @Nullable RootPassword password;

  /** Call before the engine starts, which makes the marker durable when it syncs the directory. */
  public FirstStart(ServerConfig config) throws StartException {
    this.marker = config.dataDirectory().resolve("root-password-pending");
    boolean isFounding =
        !config.data().hasRun()
            && !config.cluster().isExisting()
            && !config.cluster().isReplacement();
    this.password = isFounding || Files.exists(marker) ? config.auth().rootPassword() : null;
    if (password != null) {
      try {
        Files.createDirectories(config.dataDirectory());
        Files.writeString(marker, "This member has not applied its root password yet.\n");
      } catch (IOException e) {
        throw cannotWrite(e);
      }
    }
  }

  /** Blocks until the password is applied. Call before clients are served. */
  public void finish(AuthBootstrap bootstrap) throws StartException {
    if (password != null) {
      LOG.info("applying {}", password.variable());
      if (!bootstrap.enable(password.text())) {
        String problem = password.variable() + ": the user root already has another password";
        if (!bootstrap.isEnabledOrUsed()) {
          throw new StartException(problem + "; set the same password on all members");
        }
        // A member that has lost its disk must be able to return after a change of password.
        LOG.warn("{}, which stays in force", problem);
      }
    }
    try {
      if (Files.exists(marker)) {
        Files.delete(marker);
      }
    } catch (IOException e) {
      throw cannotWrite(e);
    }
  }

  private StartException cannotWrite(IOException e) {
    return new StartException(marker + ": cannot be written: " + e + "; check --data-dir");
  }
}
