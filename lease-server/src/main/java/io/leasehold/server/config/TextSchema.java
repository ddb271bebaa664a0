package io.leasehold.server.config;

import java.util.Set;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.resolver.ScalarResolver;
import org.snakeyaml.engine.v2.schema.JsonSchema;

/** Reads each YAML scalar as the text that was written, except YAML's spellings of null. */
final class TextSchema extends JsonSchema {
  private static final Set<String> NULLS = Set.of("", "~", "null", "Null", "NULL");

  @Override
  public ScalarResolver getScalarResolver() {
    return (value, isUnquoted) -> isUnquoted && NULLS.contains(value) ? Tag.NULL : Tag.STR;
  }
}
