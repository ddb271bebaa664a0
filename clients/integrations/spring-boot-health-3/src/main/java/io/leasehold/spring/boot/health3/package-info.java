/** Reports cluster health to Spring Boot 3.5. */
@NullMarked
package io.leasehold.spring.boot.health3;

import org.jspecify.annotations.NullMarked;
