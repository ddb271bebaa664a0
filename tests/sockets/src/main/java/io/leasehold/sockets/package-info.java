/** Provides free ports and a TCP relay to tests. Depends on no other module. */
@NullMarked
package io.leasehold.sockets;

import org.jspecify.annotations.NullMarked;
