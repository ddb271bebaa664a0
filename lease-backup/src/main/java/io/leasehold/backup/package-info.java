/**
 * Writes and reads single-file backups of the whole state, compatible with etcd's tools. A backup
 * is a bbolt file in etcd's layout, with an extra Leasehold bucket and a trailing SHA-256 digest.
 */
@NullMarked
package io.leasehold.backup;

import org.jspecify.annotations.NullMarked;
