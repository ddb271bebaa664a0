package io.leasehold.jepsen.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FootprintTest {
  @Test
  void hardLinksCountOnce(@TempDir Path data) throws IOException {
    byte[] bytes = new byte[4 << 20];
    new Random(1).nextBytes(bytes);
    Files.write(Files.createDirectories(data.resolve("raft/log")).resolve("entries"), bytes);
    Files.createLink(data.resolve("snapshot"), Files.write(data.resolve("state"), bytes));

    Footprint footprint = Footprint.of(data, ProcessHandle.current().pid());

    assertThat(footprint.log()).isBetween(4L, 5L);
    assertThat(footprint.data()).isBetween(8L, 9L);
    assertThat(footprint.peakMemory() > 0).isEqualTo(Files.exists(Path.of("/proc/self/status")));
  }
}
