/**
 * Runs many members in one JVM, for the fast form of life-cycle runs. It is the only package that
 * links the server, and the JVM that checks the runs never loads it. Entry class: {@link
 * io.leasehold.jepsen.host.MemberHost}.
 */
@NullMarked
package io.leasehold.jepsen.host;

import org.jspecify.annotations.NullMarked;
