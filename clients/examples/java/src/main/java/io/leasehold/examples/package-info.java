/** Shows how services use a cluster, with one program per use case. */
@NullMarked
package io.leasehold.examples;

import org.jspecify.annotations.NullMarked;
