/** Tests the client against real Leasehold members and, if installed, etcd. */
@NullMarked
package io.leasehold.client.it;

import org.jspecify.annotations.NullMarked;
