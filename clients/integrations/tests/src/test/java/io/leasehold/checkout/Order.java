package io.leasehold.checkout;

import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import jakarta.persistence.Table;

/** Maps an order without a version, so that only the lock protects its total. */
@Entity
@Table(name = "orders")
class Order {
  @Id @GeneratedValue Long id;
  private int total;

  long getId() {
    return id;
  }

  int getTotal() {
    return total;
  }

  void setTotal(int total) {
    this.total = total;
  }
}
