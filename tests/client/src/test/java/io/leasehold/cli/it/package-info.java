/** Tests leasectl as a process, and compares it with the real etcdctl. */
@NullMarked
package io.leasehold.cli.it;

import org.jspecify.annotations.NullMarked;
