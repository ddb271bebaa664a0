/**
 * Tracks the last renewals and connection states of this member's clients. This data is not
 * replicated: each member is queried for its own.
 */
@NullMarked
package io.leasehold.server.contact;

import org.jspecify.annotations.NullMarked;
