package io.leasehold.bank;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

/** Maps the result of a native query, and has no table. */
@Entity
class Total {
  @Id long id;
  long amount;
}
