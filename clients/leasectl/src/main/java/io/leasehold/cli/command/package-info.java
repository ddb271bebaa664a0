/** Implements the commands, with one class per group, and their shared helpers. */
@NullMarked
package io.leasehold.cli.command;

import org.jspecify.annotations.NullMarked;
