package io.leasehold.server.insight.holders;

import io.leasehold.core.key.ByteArray;

/** Identifies the queue of a name, or the instances under that name. */
record GroupId(ByteArray name, boolean isService) implements Comparable<GroupId> {
  @Override
  public int compareTo(GroupId other) {
    int byName = name.compareTo(other.name);
    return byName != 0 ? byName : Boolean.compare(isService, other.isService);
  }
}
