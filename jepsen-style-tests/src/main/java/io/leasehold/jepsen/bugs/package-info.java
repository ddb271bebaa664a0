/**
 * Provides the bug bank: plausible product bugs, each with the run that must catch it. Bugs are
 * source patches, never part of the product; members run the patched classes. Entry class: {@link
 * io.leasehold.jepsen.bugs.BugBank}.
 */
@NullMarked
package io.leasehold.jepsen.bugs;

import org.jspecify.annotations.NullMarked;
