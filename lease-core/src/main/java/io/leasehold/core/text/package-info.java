/** Formats counts and lists in messages for operators. */
@NullMarked
package io.leasehold.core.text;

import org.jspecify.annotations.NullMarked;
