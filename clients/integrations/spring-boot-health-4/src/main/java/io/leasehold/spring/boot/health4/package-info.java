/** Reports cluster health to Spring Boot 4. */
@NullMarked
package io.leasehold.spring.boot.health4;

import org.jspecify.annotations.NullMarked;
