/** Sends the launcher's requests to members, through leasectl's classes. */
@NullMarked
package io.leasehold.launch.rpc;

import org.jspecify.annotations.NullMarked;
