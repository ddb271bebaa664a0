/** Checks the documentation against the code. */
@NullMarked
package io.leasehold.docs;

import org.jspecify.annotations.NullMarked;
