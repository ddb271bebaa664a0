package io.leasehold.raft.storage.rows;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.auth.AuthChange;
import io.leasehold.core.auth.AuthChangeApplier;
import io.leasehold.core.auth.AuthMode;
import io.leasehold.core.auth.AuthState;
import io.leasehold.core.auth.Limit;
import io.leasehold.core.auth.Permission;
import io.leasehold.core.auth.User;
import io.leasehold.core.key.ByteArray;
import io.leasehold.raft.storage.RocksStateStore;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AuthRowsTest {
  @TempDir Path temp;

  private static void assertSame(AuthState actual, AuthState expected) {
    assertThat(actual.mode()).isEqualTo(expected.mode());
    assertThat(actual.revision()).isEqualTo(expected.revision());
    assertThat(actual.tokenKey()).isEqualTo(expected.tokenKey());
    assertThat(List.copyOf(actual.users())).isEqualTo(List.copyOf(expected.users()));
    assertThat(List.copyOf(actual.roles())).isEqualTo(List.copyOf(expected.roles()));
    assertThat(List.copyOf(actual.limits())).isEqualTo(List.copyOf(expected.limits()));
  }

  @Test
  void usersRolesAndLimitsAreThereAfterReopening() {
    Permission permission =
        new Permission(Permission.Kind.READ, ByteArray.utf8("a"), ByteArray.wrap(new byte[1]));
    Limit limit = new Limit(Limit.Kind.PREFIX_KEYS, ByteArray.utf8("a/"), 9);
    List<AuthChange> changes =
        List.of(
            new AuthChange.AddUser("a", "hash"),
            new AuthChange.AddUser("gone", ""),
            new AuthChange.AddRole("r"),
            new AuthChange.AddRole("gone"),
            new AuthChange.GrantRole("a", "r"),
            new AuthChange.GrantPermission("r", permission),
            new AuthChange.SetLimit(limit),
            new AuthChange.SetLimit(new Limit(Limit.Kind.USER_LEASES, ByteArray.EMPTY, 5)),
            new AuthChange.Enable(AuthMode.REPORT_ONLY, ByteArray.utf8("secret")),
            new AuthChange.DeleteUser("gone"),
            new AuthChange.DeleteRole("gone"),
            new AuthChange.SetLimit(new Limit(Limit.Kind.PREFIX_KEYS, ByteArray.utf8("a/"), 10)),
            new AuthChange.RemoveLimit(Limit.Kind.USER_LEASES, ByteArray.EMPTY));
    AuthState state = AuthState.INITIAL;
    try (RocksStateStore store = RocksStateStore.open(temp.resolve("state"))) {
      assertThat(store.records().auth()).isSameAs(AuthState.INITIAL);
      for (AuthChange change : changes) {
        AuthState next = AuthChangeApplier.apply(state, change).state();
        store.records().putAuth(state, next);
        state = next;
      }
      store.commit(1, 1);
    }
    try (RocksStateStore store = RocksStateStore.open(temp.resolve("state"))) {
      assertSame(store.records().auth(), state);
    }
  }

  @Test
  void leasesKeepTheirOwners() {
    try (RocksStateStore store = RocksStateStore.open(temp.resolve("state"))) {
      store.records().putLease(1, 2_000, 0, Long.MAX_VALUE);
      store.records().putLease(2, 2_000, 77, 5);
      store.records().putLease(3, 2_000, 0, User.NO_ID);
      store.commit(1, 1);
      store
          .records()
          .forEachLease(
              (id, ttl, end, holder) -> {
                assertThat(ttl).isEqualTo(2_000);
                assertThat(end).isEqualTo(id == 2 ? 77 : 0);
                assertThat(holder.userId())
                    .isEqualTo(id == 1 ? Long.MAX_VALUE : id == 2 ? 5 : User.NO_ID);
              });
    }
  }

  @Test
  void nextAttachedKeySeesCommittedAndPendingChanges() {
    try (RocksStateStore store = RocksStateStore.open(temp.resolve("state"))) {
      store.keys().attach(7, ByteArray.utf8("b"));
      store.keys().attach(7, ByteArray.utf8("d"));
      store.keys().attach(8, ByteArray.utf8("a"));
      store.commit(1, 1);
      assertThat(store.keys().pending().nextAttached(7, ByteArray.EMPTY))
          .isEqualTo(ByteArray.utf8("b"));
      store.keys().detach(7, ByteArray.utf8("b"));
      store.keys().attach(7, ByteArray.utf8("c"));
      assertThat(store.keys().pending().nextAttached(7, ByteArray.EMPTY))
          .isEqualTo(ByteArray.utf8("c"));
      assertThat(store.keys().pending().nextAttached(7, ByteArray.utf8("ca")))
          .isEqualTo(ByteArray.utf8("d"));
      assertThat(store.keys().pending().nextAttached(7, ByteArray.utf8("e"))).isNull();
      store.keys().detachAll(7);
      assertThat(store.keys().pending().nextAttached(7, ByteArray.EMPTY)).isNull();
      store.commit(2, 1);
      assertThat(store.keys().pending().nextAttached(7, ByteArray.EMPTY)).isNull();
    }
  }
}
