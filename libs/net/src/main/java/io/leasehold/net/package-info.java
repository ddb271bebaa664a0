/** Parses and resolves addresses, creates event loops, and limits connections. */
@NullMarked
package io.leasehold.net;

import org.jspecify.annotations.NullMarked;
