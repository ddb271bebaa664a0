/**
 * Implements Liquibase's changelog lock with leases. Liquibase discovers it automatically; it is
 * active when {@link io.leasehold.liquibase.LeaseholdConfiguration#ENDPOINTS} is set.
 */
@NullMarked
package io.leasehold.liquibase;

import org.jspecify.annotations.NullMarked;
