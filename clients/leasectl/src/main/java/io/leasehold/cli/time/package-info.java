/** Provides this machine's clocks. No other CLI package reads a clock directly. */
@NullMarked
package io.leasehold.cli.time;

import org.jspecify.annotations.NullMarked;
