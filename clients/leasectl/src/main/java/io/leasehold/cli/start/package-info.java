/** Performs one-time training that speeds up later starts. No command depends on it. */
@NullMarked
package io.leasehold.cli.start;

import org.jspecify.annotations.NullMarked;
