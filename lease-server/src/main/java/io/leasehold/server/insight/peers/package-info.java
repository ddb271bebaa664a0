/** Sends diagnostic queries to the other members. */
@NullMarked
package io.leasehold.server.insight.peers;

import org.jspecify.annotations.NullMarked;
