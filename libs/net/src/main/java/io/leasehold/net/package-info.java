/** Provides what all ports of a member share: addresses, event loops and a limit on connections. */
@NullMarked
package io.leasehold.net;

import org.jspecify.annotations.NullMarked;
