/**
 * Reports results: a {@link io.leasehold.bench.report.ScenarioResult} for each scenario, tables,
 * JSON lines, and comparisons of two programs.
 */
@NullMarked
package io.leasehold.bench.report;

import org.jspecify.annotations.NullMarked;
