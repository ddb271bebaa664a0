/** Dispatches a leasectl command line to its command and maps the result to an exit code. */
@NullMarked
package io.leasehold.cli;

import org.jspecify.annotations.NullMarked;
