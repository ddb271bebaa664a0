/**
 * Manages the members under test: local ones, which can be killed, or external ones at given
 * addresses.
 */
@NullMarked
package io.leasehold.bench.cluster;

import org.jspecify.annotations.NullMarked;
