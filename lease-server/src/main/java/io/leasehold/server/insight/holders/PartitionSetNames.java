package io.leasehold.server.insight.holders;

import io.leasehold.api.partition.PartitionMap;
import io.leasehold.core.key.Attachment;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyReadTransaction;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeSet;

/**
 * Collects the names of the partition sets that a user may read, from attachment records. One
 * thread.
 */
final class PartitionSetNames {
  static final int NAMES_MAX = 1000;

  private final Visibility visibility;
  private final TreeSet<String> names = new TreeSet<>();

  PartitionSetNames(Visibility visibility) {
    this.visibility = visibility;
  }

  /** Reads all attachment records. */
  static List<String> of(KeyReadTransaction view, Visibility visibility) {
    PartitionSetNames sets = new PartitionSetNames(visibility);
    view.forEachAttachment(
        (leaseId, attachment) -> {
          sets.add(attachment);
          return true;
        });
    return sets.names();
  }

  void add(Attachment attachment) {
    if (!attachment.value().startsWith(PartitionsQuery.INSTANCE_VALUE)) {
      return;
    }
    String key = new String(attachment.key().array(), StandardCharsets.UTF_8);
    int end = key.lastIndexOf("/" + PartitionMap.INSTANCES);
    if (end > 0
        && visibility.mayRead(CurrentKeys.below(ByteArray.utf8(key.substring(0, end))))
        && names.add(key.substring(0, end))
        && names.size() > NAMES_MAX + 1) {
      names.pollLast();
    }
  }

  /** Returns the first names in order; one more than the limit if there are more. */
  List<String> names() {
    return List.copyOf(names);
  }
}
