/** Runs commands under a lock and terminates them when it ends. Does not depend on flags. */
@NullMarked
package io.leasehold.cli.lock;

import org.jspecify.annotations.NullMarked;
