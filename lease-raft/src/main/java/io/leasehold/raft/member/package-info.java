/** Decides who is a member: joining, admission of peers, and changes of members. */
@NullMarked
package io.leasehold.raft.member;

import org.jspecify.annotations.NullMarked;
