package io.leasehold.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests that clusters in parallel test JVMs never choose the same port. */
final class PortAllocatorTest {
  private static PortAllocator withSameNumbers() {
    return new PortAllocator(new Random(1)::nextLong);
  }

  @Test
  void aPortThatIsNotBoundYetIsNotChosenAgain() {
    try (PortAllocator one = withSameNumbers();
        PortAllocator other = withSameNumbers()) {
      assertThat(one.next()).isNotEqualTo(other.next());
    }
  }
}
