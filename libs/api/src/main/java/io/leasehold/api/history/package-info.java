/**
 * Identifies the history that a member serves, and decides which history a client follows. Members,
 * the Java client and leasectl share these rules.
 */
package io.leasehold.api.history;
