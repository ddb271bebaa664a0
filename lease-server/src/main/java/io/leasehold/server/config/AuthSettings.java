package io.leasehold.server.config;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Holds the settings for authentication and the audit log.
 *
 * @param bcryptCost cost of password hashes, as a power of two
 * @param rootPassword enables authentication in a new cluster; null if none is set
 * @param auditLog null if disabled
 * @param auditLogBytesMax size at which the file is rotated
 * @param auditLogFilesMax number of files to keep
 */
public record AuthSettings(
    TokenSettings tokens,
    int bcryptCost,
    CertificateName certificateName,
    @Nullable RootPassword rootPassword,
    @Nullable Path auditLog,
    long auditLogBytesMax,
    int auditLogFilesMax) {}
