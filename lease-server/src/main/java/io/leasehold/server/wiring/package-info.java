/**
 * Assembles the parts of a member: its engine, threads, TLS and services. Entry class: {@link
 * io.leasehold.server.wiring.ClientServices}.
 */
@NullMarked
package io.leasehold.server.wiring;

import org.jspecify.annotations.NullMarked;
