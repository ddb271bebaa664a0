/**
 * Handles what concerns the whole process: the checks before a start, logging, the heap, jars and
 * systemd.
 */
@NullMarked
package io.leasehold.server.process;

import org.jspecify.annotations.NullMarked;
