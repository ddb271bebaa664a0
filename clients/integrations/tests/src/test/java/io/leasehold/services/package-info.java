/** Tests the integrations against real members, with each supported Spring Boot version. */
@NullMarked
package io.leasehold.services;

import org.jspecify.annotations.NullMarked;
