package io.leasehold.server.watch;

import io.leasehold.server.auth.AccessChecker;
import io.leasehold.server.auth.AuditLog;
import io.leasehold.server.auth.AuthDryRun;
import io.leasehold.server.auth.UserLimiter;
import org.jspecify.annotations.Nullable;

/**
 * Holds the permission checks and watcher limits for watch streams.
 *
 * @param audit records each refusal; null if there is no audit log
 */
public record WatchAccess(
    AccessChecker access, AuthDryRun reporter, UserLimiter rates, @Nullable AuditLog audit) {}
