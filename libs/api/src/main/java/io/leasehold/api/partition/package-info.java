/** Defines the keys of a set of partitions, and who should own each. */
@NullMarked
package io.leasehold.api.partition;

import org.jspecify.annotations.NullMarked;
