/** Checks the allowed dependencies between modules, over the classes of all modules. */
@NullMarked
package io.leasehold.layers;

import org.jspecify.annotations.NullMarked;
