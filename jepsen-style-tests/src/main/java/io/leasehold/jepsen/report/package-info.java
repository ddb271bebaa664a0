/**
 * Generates a run's HTML report: verdicts, fault times and client observations. Start at {@link
 * io.leasehold.jepsen.report.Report}.
 *
 * <p>Templates write all text and tables, and escape whatever comes from a run. Figures are data in
 * the page, which its script draws with uPlot; script and style are in the page too, so that
 * nothing is fetched. Everything here works on stored files, on the calling thread.
 */
@NullMarked
package io.leasehold.jepsen.report;

import org.jspecify.annotations.NullMarked;
