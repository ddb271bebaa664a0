/**
 * Limits the memory of pending requests and of answers, over gRPC and JSON, and queues the calls
 * that wait for it.
 */
@NullMarked
package io.leasehold.server.memory;

import org.jspecify.annotations.NullMarked;
