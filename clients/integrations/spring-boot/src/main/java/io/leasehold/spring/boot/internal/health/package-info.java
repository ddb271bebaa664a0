/** Checks the cluster for the health indicators. Applications do not use this package. */
@NullMarked
package io.leasehold.spring.boot.internal.health;

import org.jspecify.annotations.NullMarked;
