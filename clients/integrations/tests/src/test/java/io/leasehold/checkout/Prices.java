package io.leasehold.checkout;

/** Looks up the price of an item. */
interface Prices {
  int of(String item);
}
