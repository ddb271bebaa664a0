/** Tests jetcd against clusters of real members, alone and beside our own client. */
@NullMarked
package io.leasehold.compat;

import org.jspecify.annotations.NullMarked;
