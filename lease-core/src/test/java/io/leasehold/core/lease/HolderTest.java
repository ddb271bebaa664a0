package io.leasehold.core.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.command.Description;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class HolderTest {

  private static Holder holder(String user, String host, String name) {
    return new Holder(user, 1, host, new Description(name, new TreeMap<>()));
  }

  @Test
  void holdersWithTheSameHashAreDistinguished() {
    Holder holder = holder("Aa", "Aa", "Aa");
    assertThat(
            List.of(holder("BB", "Aa", "Aa"), holder("Aa", "BB", "Aa"), holder("Aa", "Aa", "BB")))
        .allSatisfy(other -> assertThat(other).hasSameHashCodeAs(holder).isNotEqualTo(holder));
    assertThat(Holder.ofUser(1))
        .hasSameHashCodeAs(Holder.ofUser(1L << 32))
        .isNotEqualTo(Holder.ofUser(1L << 32));
  }

  @Test
  void describedHolderIsMoreThanAUserId() {
    assertThat(holder("", "", "").isOnlyUserId()).isTrue();
    assertThat(holder("", "", "job").isOnlyUserId()).isFalse();
  }

  @Test
  void leasesOfOneRenewerKeepTheirOwnHolders() {
    Renewer renewer = new Renewer(ClientIdentity.NONE);
    for (String user : List.of("a", "a", "b")) {
      Lease lease = new LeaseWithHolder(1, 1000, 0, holder(user, "", ""));
      lease.renewed(renewer, 1);
      lease.renewed(renewer, 2);
      assertThat(lease.holder().user()).isEqualTo(user);
      assertThat(lease.renewer()).isSameAs(renewer);
      assertThat(lease.renewedAt()).isEqualTo(2);
    }
  }
}
