/**
 * Implements {@link io.leasehold.raft.Replica} with SOFAJRaft. {@link
 * io.leasehold.raft.jraft.JraftReplica} assembles the subpackages, and no JRaft type leaves them.
 * What they rely on inside JRaft is listed in docs/internals/upgrading-libraries.md.
 *
 * <h2>What JRaft does, and what it does not</h2>
 *
 * JRaft elects, replicates, commits and changes its configuration. Four things are ours, because
 * its own would break a safety rule or take seconds:
 *
 * <ul>
 *   <li>The proof of leadership. JRaft's lease does not survive a voter's restart or a failed
 *       transfer, and its heartbeat rounds do not check terms. {@code HeartbeatRounds} counts a
 *       round from its sending, and voters refuse other candidates meanwhile (rule S6).
 *   <li>The transport ({@code rpc}): gRPC streams with TLS, on which both ends check identity and
 *       history before any entry or vote counts.
 *   <li>The voters: read from the log's last configuration, never from callbacks.
 *   <li>The copying of snapshots: it resumes, and installs only files with the leader's checksums.
 *       A damaged file of the leader moves leadership, and the leader takes no new snapshot until
 *       the follower could catch up.
 * </ul>
 *
 * <h2>The path of an entry</h2>
 *
 * <pre>
 * ProposalBatcher -&gt; EntryAppender -&gt; JRaft's log and replicators -&gt; a majority has it
 *   -&gt; LeaseStateMachineAdapter: apply, commit the batch, then notify watchers and proposers
 * </pre>
 *
 * Each entry names the term in which it must be appended. Its outcome is applied, certainly not
 * appended, or unknown; only the second may be sent again unchecked. {@code CommitIndexNotifier}
 * tells followers of a commit at once, since JRaft would wait for the next heartbeat.
 *
 * <h2>Threads and locks</h2>
 *
 * Role changes come on the apply thread, in log order, so a lessor starts only after all entries of
 * earlier terms are applied. They come late, though: the node may have stepped down already. So a
 * renewal relies on the term and the leader lease, never on a role.
 *
 * <p>JRaft writes its vote while it holds the node's lock. A hanging disk therefore blocks every
 * call that takes it. Timers and client event loops read only volatile copies ({@code TermTracker},
 * {@code NodeInternals}), and hand other calls to the worker threads.
 */
@NullMarked
package io.leasehold.raft.jraft;

import org.jspecify.annotations.NullMarked;
