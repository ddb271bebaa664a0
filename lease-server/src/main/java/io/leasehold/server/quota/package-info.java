/**
 * Enforces the disk quota of a member's state. Entry class: {@link
 * io.leasehold.server.quota.SpaceQuota}.
 */
@NullMarked
package io.leasehold.server.quota;

import org.jspecify.annotations.NullMarked;
