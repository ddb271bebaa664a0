/**
 * Provides the response handling shared by client-facing services.
 *
 * <p>Responses are sent from any thread. Every status that a client can see is in {@link
 * io.leasehold.server.call.EtcdError}.
 */
@NullMarked
package io.leasehold.server.call;

import org.jspecify.annotations.NullMarked;
