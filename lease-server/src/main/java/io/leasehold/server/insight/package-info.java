/**
 * Answers operators' diagnostic queries: who holds a lock, who ended it, who waits, and what is
 * wrong with the members. {@link io.leasehold.server.insight.Insight} is the entry point for code
 * of this member, {@link io.leasehold.server.insight.InsightService} for clients.
 */
@NullMarked
package io.leasehold.server.insight;

import org.jspecify.annotations.NullMarked;
