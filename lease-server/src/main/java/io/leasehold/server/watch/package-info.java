/**
 * Delivers key changes to watchers, exactly once and in order.
 *
 * <p>Entry class: {@link io.leasehold.server.watch.WatchHub}; {@link
 * io.leasehold.server.watch.WatchService} serves etcd's watch streams from it. Changes come from
 * the apply thread, requests from event loops; everything about watchers happens on one dispatcher
 * thread, so that nothing here needs a lock but {@code RecentChanges}. Disk is read on the readers'
 * threads only.
 *
 * <p>A synced watcher receives changes as they occur. An unsynced watcher keeps only a revision:
 * its missed events are read from memory or disk when its stream is ready.
 */
@NullMarked
package io.leasehold.server.watch;

import org.jspecify.annotations.NullMarked;
