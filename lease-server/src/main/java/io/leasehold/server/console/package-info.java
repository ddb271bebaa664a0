/**
 * Serves the console, a set of web pages, on the client port. {@link
 * io.leasehold.server.console.Console} serves the files in {@code src/main/console}; their data
 * come from {@code leasehold.v1} through the JSON gateway, with the user's permissions.
 */
@NullMarked
package io.leasehold.server.console;

import org.jspecify.annotations.NullMarked;
