/**
 * Intercepts every call on the client port: authenticates the caller, applies the call's rule, and
 * writes the audit log.
 *
 * <p>Entry class: {@link io.leasehold.server.guard.AccessInterceptor}.
 */
@NullMarked
package io.leasehold.server.guard;

import org.jspecify.annotations.NullMarked;
