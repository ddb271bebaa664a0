/** Names the log files of a failed test. Depends on no other module. */
@NullMarked
package io.leasehold.logs;

import org.jspecify.annotations.NullMarked;
