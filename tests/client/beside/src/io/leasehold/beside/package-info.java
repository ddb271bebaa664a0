/** Tests the client in projects that have their own gRPC version; see the sibling modules. */
@NullMarked
package io.leasehold.beside;

import org.jspecify.annotations.NullMarked;
