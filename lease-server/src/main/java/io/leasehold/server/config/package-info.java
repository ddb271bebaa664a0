/**
 * Defines, reads and validates a member's settings.
 *
 * <p>Entry class: {@link io.leasehold.server.config.ServerConfig}. Used while starting, on one
 * thread.
 */
@NullMarked
package io.leasehold.server.config;

import org.jspecify.annotations.NullMarked;
