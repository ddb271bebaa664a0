/** Runs real members in one JVM on loopback, and injects faults for tests. */
package io.leasehold.raft.cluster;
