/** Describes cluster members and membership changes. Values without behaviour. */
@NullMarked
package io.leasehold.core.member;

import org.jspecify.annotations.NullMarked;
