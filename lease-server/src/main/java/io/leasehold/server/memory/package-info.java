/** Limits the memory of answers that clients have not received yet, over gRPC and JSON. */
@NullMarked
package io.leasehold.server.memory;

import org.jspecify.annotations.NullMarked;
