package io.leasehold.cluster;

import com.google.protobuf.ByteString;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.MemberProcess;
import java.io.File;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;

/** Writes values that do not compress, and measures the log that they leave. */
final class LargeValues {
  static final Duration PATIENCE = Duration.ofSeconds(60);

  private LargeValues() {}

  static void put(MemberProcess member, String key, int bytes) {
    byte[] value = new byte[bytes];
    new Random(bytes).nextBytes(value);
    member.keys().put(Keys.putRequest(key).setValue(ByteString.copyFrom(value)).build());
  }

  /** Overwrites one key. A put that is refused while space is being freed is repeated. */
  static void overwrite(MemberProcess member, int bytes, int times) {
    for (int i = 0; i < times; i++) {
      Conditions.await(
          "put " + i + " is accepted",
          PATIENCE,
          () -> {
            put(member, "large", bytes);
            return true;
          });
    }
  }

  static long logBytes(MemberProcess member) {
    return Arrays.stream(member.dataDirectory().resolve("raft/log").toFile().listFiles())
        .mapToLong(File::length)
        .sum();
  }

  static void awaitGrant(MemberProcess member) {
    Conditions.await("a lease is granted", PATIENCE, () -> member.grant(0, 60).getID() != 0);
  }
}
