package io.leasehold.server.config;

import java.nio.file.Path;
import java.util.List;

/**
 * Describes an unquoted value in the file whose other reading leads to a member's data: 1.10 as the
 * number 1.1, or ~ as a name. With the value as written, that member would start empty or with
 * another identity.
 *
 * @param origin the key and the file, for messages
 * @param directory the data directory under the other reading
 * @param isSeparate whether the value as written leads to another directory
 */
public record AmbiguousValue(
    Option option,
    String origin,
    String written,
    String otherReading,
    Path directory,
    boolean isSeparate) {
  /** The options that select a member's data and identify its cluster. */
  static final List<Option> OPTIONS =
      List.of(Option.NAME, Option.DATA_DIR, Option.INITIAL_CLUSTER_TOKEN);

  /** Returns the refusal for a directory that was created with the other reading. */
  public String refusal() {
    return "%s: the data in %s was created with the value %s; to keep that data, change the line to %s: \"%s\""
            .formatted(
                origin, directory.toAbsolutePath(), otherReading, option.flag(), otherReading)
        + (isSeparate
            ? "; for a new member, change it to %s: \"%s\"".formatted(option.flag(), written)
            : "");
  }
}
