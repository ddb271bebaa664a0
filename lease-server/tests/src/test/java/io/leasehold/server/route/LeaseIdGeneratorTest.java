package io.leasehold.server.route;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class LeaseIdGeneratorTest {
  @Test
  void idsAscend() {
    LeaseIdGenerator ids = new LeaseIdGenerator(new Random(1)::nextLong);
    assertThat(LongStream.generate(ids::next).limit(1000).toArray())
        .isSorted()
        .doesNotHaveDuplicates();
  }

  @Test
  void idsStayPositiveWhereTheCounterWraps() {
    for (long random : new long[] {0, -1, Integer.MAX_VALUE}) {
      LeaseIdGenerator ids = new LeaseIdGenerator(() -> random);
      assertThat(LongStream.generate(ids::next).limit(3)).allMatch(id -> id > 0);
    }
  }
}
