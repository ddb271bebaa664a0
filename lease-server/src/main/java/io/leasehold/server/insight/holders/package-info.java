/** Finds who holds a lock or lease, who waits, and why a holder lost it. */
@NullMarked
package io.leasehold.server.insight.holders;

import org.jspecify.annotations.NullMarked;
