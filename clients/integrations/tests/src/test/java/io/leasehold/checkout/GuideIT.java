package io.leasehold.checkout;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the guide to Spring Boot shows only Java code that this package compiles. */
@Tag("tools")
final class GuideIT {
  private static final Path ROOT = Path.of(System.getProperty("leasehold.root"));
  private static final Path SOURCES =
      ROOT.resolve("clients/integrations/tests/src/test/java/io/leasehold/checkout");

  @Test
  void eachJavaBlockIsInTheSources() throws IOException {
    StringBuilder sources = new StringBuilder();
    for (String file : List.of("Checkout.java", "CheckoutTest.java", "Snippets.java")) {
      sources.append(Files.readString(SOURCES.resolve(file)));
    }
    String guide = Files.readString(ROOT.resolve("docs/use/spring-boot.md"));

    // The formatter breaks the lines of the sources in other places than the guide does.
    assertThat(Pattern.compile("(?s)```java\n(.*?)```").matcher(guide).results())
        .map(block -> block.group(1))
        .isNotEmpty()
        .filteredOn(block -> !withoutSpace(sources.toString()).contains(withoutSpace(block)))
        .as("blocks that differ from the sources")
        .isEmpty();
  }

  private static String withoutSpace(String code) {
    return code.replaceAll("\\s", "");
  }
}
