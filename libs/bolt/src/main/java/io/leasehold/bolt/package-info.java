/**
 * Writes and reads bbolt files: pages of a B+ tree with buckets of sorted entries. Knows nothing of
 * what the entries mean.
 */
@NullMarked
package io.leasehold.bolt;

import org.jspecify.annotations.NullMarked;
