package io.leasehold.bank;

import jakarta.persistence.CascadeType;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.Version;
import org.jspecify.annotations.Nullable;

/** Maps a versioned child of an account, with cascades in both directions. */
@Entity
class Card {
  @Id long id;
  @Version int version;
  int spent;

  @ManyToOne(cascade = {CascadeType.REFRESH, CascadeType.DETACH})
  @Nullable Account account;
}
