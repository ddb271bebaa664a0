package io.leasehold.bank;

import org.springframework.data.jpa.repository.JpaRepository;

/** Stores accounts. */
interface Accounts extends JpaRepository<Account, Long> {
  /** Spring Data begins no transaction for a derived query. */
  Account findFirstByOrderById();
}
