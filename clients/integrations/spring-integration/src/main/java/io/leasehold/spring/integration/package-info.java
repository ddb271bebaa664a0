/** Implements Spring Integration's locks and leader election with leases. */
@NullMarked
package io.leasehold.spring.integration;

import org.jspecify.annotations.NullMarked;
