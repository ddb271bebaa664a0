/**
 * Plans and executes runs: starts a cluster, runs clients and faults concurrently, and checks the
 * trace. Entry class: {@link io.leasehold.jepsen.run.JepsenCommands}.
 */
@NullMarked
package io.leasehold.jepsen.run;

import org.jspecify.annotations.NullMarked;
