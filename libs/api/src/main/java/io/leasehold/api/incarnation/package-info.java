/**
 * Identifies the incarnation that a member serves, and decides which one a client follows. Members,
 * the Java client and leasectl share these rules. On the wire it is called a history.
 */
package io.leasehold.api.incarnation;
