/** Collects the members' status, and diagnoses the cluster's problems. */
@NullMarked
package io.leasehold.server.insight.doctor;

import org.jspecify.annotations.NullMarked;
