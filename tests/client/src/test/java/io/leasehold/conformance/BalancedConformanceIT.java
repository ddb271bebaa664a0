package io.leasehold.conformance;

import org.junit.jupiter.api.Tag;

/** Runs its superclass through HAProxy in HTTP mode. */
@Tag("long")
@Tag(Route.THROUGH_HAPROXY)
final class BalancedConformanceIT extends ConformanceIT {}
