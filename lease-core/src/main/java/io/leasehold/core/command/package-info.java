/**
 * Defines the commands in the log and the outcomes of applying them. Immutable values; no thread of
 * their own.
 */
@NullMarked
package io.leasehold.core.command;

import org.jspecify.annotations.NullMarked;
