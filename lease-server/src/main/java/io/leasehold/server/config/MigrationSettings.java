package io.leasehold.server.config;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Holds the settings of a member that takes the place of etcd, or of release 0.2.
 *
 * @param appliesEtcdVariables false for a member of release 0.2 that ignores {@code ETCD_*}
 * @param etcdWalDirectory where etcd kept its log, if not in its data directory
 */
public record MigrationSettings(boolean appliesEtcdVariables, @Nullable Path etcdWalDirectory) {}
