package io.leasehold.bolt;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests reading a snapshot that {@code etcdctl snapshot save} got from etcd 3.5.30. */
final class EtcdFileTest {
  private static final Path FILE = Path.of("src/test/resources/etcd-3.5.db");

  @Test
  void allBucketsAreRead() throws IOException {
    Map<String, Integer> sizes = new TreeMap<>();
    List<String> users = new ArrayList<>();
    try (BoltReader reader = BoltReader.open(FILE)) {
      for (String bucket : reader.buckets()) {
        sizes.put(bucket, 0);
        reader.forEach(bucket, (key, value) -> sizes.merge(bucket, 1, Integer::sum));
      }
      reader.forEach(
          "authUsers", (key, value) -> users.add(new String(key, StandardCharsets.UTF_8)));
      // The digest follows behind the pages.
      assertThat(reader.bytes()).isEqualTo(FILE.toFile().length() - 32);
    }
    assertThat(sizes)
        .isEqualTo(
            Map.ofEntries(
                Map.entry("alarm", 0),
                Map.entry("auth", 2),
                Map.entry("authRoles", 2),
                Map.entry("authUsers", 3),
                Map.entry("cluster", 1),
                Map.entry("key", 11),
                Map.entry("lease", 3),
                Map.entry("members", 1),
                Map.entry("members_removed", 0),
                Map.entry("meta", 5)));
    assertThat(users).containsExactly("cert", "root", "web");
  }
}
