/** Sends wire-level requests to members, so that responses can be printed as received. */
@NullMarked
package io.leasehold.cli.wire;

import org.jspecify.annotations.NullMarked;
