/**
 * Authenticates requests, and authorizes those that bypass the log: reads and renewals. Serves
 * etcd's Auth service, and keeps the audit log.
 *
 * <p>Entry classes: {@link io.leasehold.server.auth.Authenticator}, {@link
 * io.leasehold.server.auth.AccessChecker} and {@link io.leasehold.server.auth.AuthService}.
 */
@NullMarked
package io.leasehold.server.auth;

import org.jspecify.annotations.NullMarked;
