package io.leasehold.bank;

import jakarta.persistence.CascadeType;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.OneToMany;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.hibernate.annotations.Fetch;
import org.hibernate.annotations.FetchMode;

/** Maps an account without a version, so that only the lock protects its balance. */
@Entity
class Account {
  @Id long id;
  private int balance;

  @OneToMany(mappedBy = "account", cascade = CascadeType.ALL, orphanRemoval = true)
  private Set<Card> cards = new HashSet<>();

  @ElementCollection private Set<String> tags = new HashSet<>();

  @ElementCollection
  @Fetch(FetchMode.SUBSELECT)
  List<String> owners = new ArrayList<>();

  int balance() {
    return balance;
  }

  void deposit(int amount) {
    balance += amount;
  }

  Set<Card> cards() {
    return cards;
  }

  Set<String> tags() {
    return tags;
  }
}
