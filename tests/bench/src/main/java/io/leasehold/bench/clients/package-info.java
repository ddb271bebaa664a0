/** Measures the Java client, and jetcd beside it, on real members. */
@NullMarked
package io.leasehold.bench.clients;

import org.jspecify.annotations.NullMarked;
