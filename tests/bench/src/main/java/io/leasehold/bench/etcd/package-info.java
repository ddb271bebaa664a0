/**
 * Builds the load's requests: etcd's methods and {@code leasehold.v1} batches. High-volume messages
 * are encoded and decoded directly.
 */
@NullMarked
package io.leasehold.bench.etcd;

import org.jspecify.annotations.NullMarked;
