package io.leasehold.server.insight.holders;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.api.v1.HoldKind;
import io.leasehold.core.key.Attachment;
import io.leasehold.core.key.ByteArray;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

final class KeyRoleTest {
  private static final long LEASE = 0x3f20;

  private static String of(String key, String value) {
    KeyRole role =
        KeyRole.ofRecord(LEASE, new Attachment(ByteArray.utf8(key), 1, 1, ByteArray.utf8(value)));
    return role(role.kind(), new String(role.name().array(), StandardCharsets.UTF_8));
  }

  private static String role(HoldKind kind, String name) {
    return kind + " " + name;
  }

  @Test
  void keysOfTheRecipesAreRecognised() {
    assertThat(of("jobs/nightly/3f20", "")).isEqualTo(role(HoldKind.LOCK, "jobs/nightly"));
    assertThat(of("nightly/3f20", "2026-12-24T19:29:00.123Z billing-1"))
        .isEqualTo(role(HoldKind.LOCK, "nightly"));
    assertThat(of("scheduler/3f20", "host-1")).isEqualTo(role(HoldKind.ELECTION, "scheduler"));
    assertThat(of("permits/3f20-7", "")).isEqualTo(role(HoldKind.SEMAPHORE, "permits"));
    assertThat(of("catalog/read/3f20-7", "")).isEqualTo(role(HoldKind.READ_WRITE_LOCK, "catalog"));
    assertThat(of("catalog/write/3f20-8", "")).isEqualTo(role(HoldKind.READ_WRITE_LOCK, "catalog"));
  }

  @Test
  void anEndedKeyCountsAsMovedIfItsNameAndItsValueAreALocks() {
    assertThat(of("nightly/694d8e2f1a3b5c07", "")).isEqualTo(role(HoldKind.LOCK, "nightly"));
    assertThat(of("web/694d8e2f1a3b5c07", "10.0.0.7:80")).isEqualTo(role(HoldKind.SERVICE, "web"));
  }

  @Test
  void anyOtherKeyIsAnInstanceOfAService() {
    assertThat(of("services/web/1", "10.0.0.7:8080"))
        .isEqualTo(role(HoldKind.SERVICE, "services/web"));
    assertThat(of("alone", "x")).isEqualTo(role(HoldKind.SERVICE, "alone"));
    assertThat(of("/alone", "x")).isEqualTo(role(HoldKind.SERVICE, "/alone"));
    assertThat(of("a/3f21", "")).isEqualTo(role(HoldKind.SERVICE, "a"));
    assertThat(of("a/", "")).isEqualTo(role(HoldKind.SERVICE, "a"));
  }
}
