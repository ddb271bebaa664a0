package io.leasehold.checkout;

import io.leasehold.spring.boot.Locked;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** Adds items to orders, as printed in the guide to Spring Boot. */
@Service
public class Checkout {
  private final OrderRepository orders;
  private final Prices prices;

  public Checkout(OrderRepository orders, Prices prices) {
    this.orders = orders;
    this.prices = prices;
  }

  @Locked(value = "order-#{#id}", maxWait = "2s")
  @Transactional
  public void addItem(long id, String item) {
    Order order = orders.findById(id).orElseThrow();
    order.setTotal(order.getTotal() + prices.of(item));
  }
}
