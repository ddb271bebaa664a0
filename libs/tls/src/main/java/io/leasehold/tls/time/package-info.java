/** Reads the wall clock, for certificate validity. */
@NullMarked
package io.leasehold.tls.time;

import org.jspecify.annotations.NullMarked;
