package io.leasehold.api.partition;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Describes an instance in the value of its key, as in {@code partitions=64 away reserved=0,1,2}.
 *
 * @param count the number of partitions that the instance expects
 * @param isAway whether it has left in order, and its key lasts for the grace
 * @param reserved what it owned when it left, until it has acquired that again
 */
public record InstanceValue(int count, boolean isAway, List<Integer> reserved) {
  private static final Pattern FORM =
      Pattern.compile("partitions=([1-9][0-9]{0,4})( away)?(?: reserved=([0-9,]+))?");

  public InstanceValue {
    reserved = List.copyOf(reserved);
  }

  /** Parses {@link #text}; empty for any other value. */
  public static Optional<InstanceValue> parse(String text) {
    Matcher parts = FORM.matcher(text);
    if (!parts.matches()) {
      return Optional.empty();
    }
    int count = Integer.parseInt(parts.group(1));
    String listed = parts.group(3);
    List<Integer> reserved =
        listed == null
            ? List.of()
            : Arrays.stream(listed.split(",", -1)).map(PartitionMap::number).toList();
    return count <= PartitionMap.COUNT_MAX
            && reserved.stream().allMatch(one -> one >= 0 && one < count)
        ? Optional.of(new InstanceValue(count, parts.group(2) != null, reserved))
        : Optional.empty();
  }

  public String text() {
    return "partitions="
        + count
        + (isAway ? " away" : "")
        + (reserved.isEmpty()
            ? ""
            : reserved.stream()
                .map(String::valueOf)
                .collect(Collectors.joining(",", " reserved=", "")));
  }
}
