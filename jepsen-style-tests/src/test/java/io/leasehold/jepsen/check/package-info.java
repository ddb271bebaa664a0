/** Tests each checker on known good and known bad histories. */
@NullMarked
package io.leasehold.jepsen.check;

import org.jspecify.annotations.NullMarked;
