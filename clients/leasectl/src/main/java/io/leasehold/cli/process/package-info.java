/**
 * Takes over arguments, variables and descriptors from the caller, and passes them on unchanged.
 */
@NullMarked
package io.leasehold.cli.process;

import org.jspecify.annotations.NullMarked;
