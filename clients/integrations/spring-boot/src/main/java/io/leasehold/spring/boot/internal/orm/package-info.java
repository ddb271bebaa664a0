/**
 * Refreshes the entities that JPA has cached before a lock, since a former holder may have changed
 * their rows. Applications do not use this package.
 */
@NullMarked
package io.leasehold.spring.boot.internal.orm;

import org.jspecify.annotations.NullMarked;
