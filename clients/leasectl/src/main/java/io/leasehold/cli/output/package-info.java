/**
 * Formats responses in etcdctl's simple, table and json formats. Depends on neither commands nor
 * the network.
 */
@NullMarked
package io.leasehold.cli.output;

import org.jspecify.annotations.NullMarked;
