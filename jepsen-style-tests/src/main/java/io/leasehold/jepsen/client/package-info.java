/**
 * Provides a run's clients, which use etcd's API, never retry, and report only what is certain
 * about each operation. Entry classes: {@link io.leasehold.jepsen.client.Client} for sequential
 * operations, {@link io.leasehold.jepsen.client.LeaseKeeper} for renewals, {@link
 * io.leasehold.jepsen.client.RecordedWatch} for watches.
 */
@NullMarked
package io.leasehold.jepsen.client;

import org.jspecify.annotations.NullMarked;
