package io.leasehold.server.insight.holders;

import io.leasehold.api.partition.InstanceValue;
import io.leasehold.api.partition.PartitionMap;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyReadTransaction;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Recognises the locks and instances that belong to a name with partitions, for one query. One
 * thread.
 */
final class PartitionNames implements Predicate<ByteArray> {
  private static final Pattern PART =
      Pattern.compile(
          "(.+)/(%s|%s|%s\\d+/)"
              .formatted(PartitionMap.INSTANCES, PartitionMap.LEAVING, PartitionMap.LOCKS),
          Pattern.DOTALL);

  private final KeyReadTransaction view;
  private final Visibility visibility;
  private final Map<String, Boolean> known = new HashMap<>();

  PartitionNames(KeyReadTransaction view, Visibility visibility) {
    this.view = view;
    this.visibility = visibility;
  }

  @Override
  public boolean test(ByteArray name) {
    String text = new String(name.array(), StandardCharsets.UTF_8) + "/";
    // A count tests every key, and the pattern is slow.
    if (!text.contains(PartitionMap.LOCKS)
        && !text.endsWith(PartitionMap.INSTANCES)
        && !text.endsWith(PartitionMap.LEAVING)) {
      return false;
    }
    Matcher part = PART.matcher(text);
    if (known.size() > NameTally.NAMES_MAX) {
      known.clear();
    }
    return part.matches() && known.computeIfAbsent(part.group(1), this::hasPartitions);
  }

  private boolean hasPartitions(String name) {
    boolean[] isInstance = {false};
    view.forEach(
        KeyBounds.prefix(ByteArray.utf8(name + "/" + PartitionMap.INSTANCES)),
        view.revision(),
        first -> {
          isInstance[0] =
              first.value().startsWith(PartitionsQuery.INSTANCE_VALUE)
                  && InstanceValue.parse(new String(first.value().array(), StandardCharsets.UTF_8))
                      .isPresent();
          return false;
        });
    return isInstance[0] && visibility.mayRead(CurrentKeys.below(ByteArray.utf8(name)));
  }
}
