package io.leasehold.checkout;

import org.springframework.data.repository.CrudRepository;

/** Stores orders. */
interface OrderRepository extends CrudRepository<Order, Long> {}
