/**
 * Serves operators' diagnostic calls, from the subpackages {@code holders}, {@code events} and
 * {@code doctor}.
 */
@NullMarked
package io.leasehold.server.insight;

import org.jspecify.annotations.NullMarked;
