package io.leasehold.bank;

import jakarta.persistence.Embeddable;
import jakarta.persistence.EmbeddedId;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.ManyToOne;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import org.jspecify.annotations.Nullable;

/** Maps the kinds of attributes that a comparison with the row must cover. */
@Entity
class Branch {
  @EmbeddedId Code code = new Code("", 0);
  Address address = new Address();
  BigDecimal cash = BigDecimal.ZERO;
  DayOfWeek closed = DayOfWeek.SUNDAY;
  byte[] logo = {};

  @Embeddable
  record Code(String region, int number) {}

  @Embeddable
  static class Address {
    String city = "";

    @ManyToOne(fetch = FetchType.LAZY)
    @Nullable Account landlord;
  }
}
