/** Parses flags in etcdctl's syntax. Depends on no command. */
@NullMarked
package io.leasehold.cli.flag;

import org.jspecify.annotations.NullMarked;
