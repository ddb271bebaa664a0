package io.leasehold.server.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.command.Description;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class HolderInterceptorTest {
  @Test
  void headersAreDecoded() {
    assertThat(HolderInterceptor.read("gr%C3%B6%C3%9Fe%2C 1", "host=web-3, service=a%3Db+c"))
        .isEqualTo(
            new Description(
                "größe, 1", new TreeMap<>(Map.of("host", "web-3", "service", "a=b+c"))));
  }

  @Test
  void overlongOrMalformedDescriptionCausesNoRefusal() {
    Description read = HolderInterceptor.read("x".repeat(1000), "=1,2,,a=" + "y".repeat(1000));
    assertThat(read.name()).hasSize(Description.LETTERS_MAX).endsWith("x…");
    assertThat(HolderInterceptor.read("%F0%9F%94%92".repeat(100), null).name()).endsWith("🔒…");
    assertThat(read.labels()).containsOnlyKeys("a");
    assertThat(HolderInterceptor.read("100%", null).name()).isEqualTo("100%");
    String many = "a=1,b=1,c=1,d=1,e=1,f=1,g=1,h=1,i=1,j=1";
    assertThat(HolderInterceptor.read(null, many).labels())
        .hasSize(Description.LABELS_MAX)
        .containsEntry("…", "3 more labels");
  }
}
