package io.leasehold.core.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.Comparison;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.RangeQuery;
import io.leasehold.core.key.Transaction;
import io.leasehold.core.key.TxnOp;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class AccessRulesTest {
  private static final String NO_END = "";
  private static final String OPEN_END = "\0";

  private static final long APP = 2;
  private static final long OTHER = 3;

  private final Map<Long, Long> owners = new HashMap<>();
  private final Map<Long, TreeSet<ByteArray>> attached = new HashMap<>();
  private int looks;

  private final AccessRules.Leases leases =
      new AccessRules.Leases() {
        @Override
        public long ownerOf(long leaseId) {
          return owners.getOrDefault(leaseId, NO_LEASE);
        }

        @Override
        public @Nullable ByteArray nextAttached(long leaseId, ByteArray from) {
          looks++;
          return attached.getOrDefault(leaseId, new TreeSet<>()).ceiling(from);
        }
      };

  /** User "app" may do what is given; "other" may do nothing. */
  private static AuthState with(Permission... permissions) {
    return AuthState.of(
        AuthMode.ON,
        5,
        ByteArray.utf8("secret"),
        List.of(
            new User("root", "", List.of("root"), 1, 1),
            new User("app", "", List.of("r"), 1, APP),
            new User("other", "", List.of(), 1, OTHER)),
        List.of(new Role("r", List.of(permissions))),
        List.of());
  }

  private static Permission permission(Permission.Kind kind, String key, String end) {
    return new Permission(kind, ByteArray.utf8(key), ByteArray.utf8(end));
  }

  private static RequiredPermission keys(Verb verb, String key, String end) {
    return new RequiredPermission.Keys(
        verb, KeyBounds.of(ByteArray.utf8(key), ByteArray.utf8(end)));
  }

  private boolean may(AuthState auth, RequiredPermission need) {
    return AccessRules.decide(auth, "app", need, leases) == null;
  }

  @Test
  void permissionsMustCoverTheWholeRange() {
    AuthState auth =
        with(
            permission(Permission.Kind.READ, "a", "c"),
            permission(Permission.Kind.READ, "c", "e"),
            permission(Permission.Kind.READ, "x", NO_END));
    assertThat(may(auth, keys(Verb.READ, "a", "e"))).isTrue();
    assertThat(may(auth, keys(Verb.READ, "a", "f"))).isFalse();
    assertThat(may(auth, keys(Verb.READ, "b", NO_END))).isTrue();
    assertThat(may(auth, keys(Verb.READ, "x", NO_END))).isTrue();
    assertThat(may(auth, keys(Verb.READ, "x", "y"))).isFalse();
    assertThat(may(auth, keys(Verb.READ, "xa", NO_END))).isFalse();
    assertThat(may(auth, keys(Verb.WRITE, "b", NO_END))).isFalse();
  }

  @Test
  void openEndedRangeNeedsAnOpenEndedPermission() {
    AuthState one = with(permission(Permission.Kind.READ, "a", NO_END));
    assertThat(may(one, keys(Verb.READ, "a", OPEN_END))).isFalse();
    AuthState open = with(permission(Permission.Kind.READ, "b", OPEN_END));
    assertThat(may(open, keys(Verb.READ, "zz", OPEN_END))).isTrue();
    assertThat(may(open, keys(Verb.READ, "a", OPEN_END))).isFalse();
    assertThat(may(open, keys(Verb.READ, OPEN_END, OPEN_END))).isFalse();
  }

  @Test
  void anonymousAndUnknownUsersAreDenied() {
    AuthState auth = with(permission(Permission.Kind.READ_WRITE, "a", OPEN_END));
    RequiredPermission need = keys(Verb.READ, "a", NO_END);
    assertThat(AccessRules.decide(auth, "", need, leases)).isEqualTo(DenialReason.NO_USER);
    assertThat(AccessRules.decide(auth, "ghost", need, leases)).isEqualTo(DenialReason.NO_RIGHT);
    assertThat(AccessRules.decide(auth, "other", need, leases)).isEqualTo(DenialReason.NO_RIGHT);
    assertThat(AccessRules.decide(auth, "root", need, leases)).isNull();
    assertThat(AccessRules.decide(AuthState.INITIAL, "", need, leases)).isNull();
  }

  @Test
  void nonAdminMayReadOnlyItsOwnUserAndRoles() {
    AuthState auth = with(permission(Permission.Kind.READ_WRITE, OPEN_END, OPEN_END));
    assertThat(may(auth, RequiredPermission.Level.USER)).isTrue();
    assertThat(may(auth, RequiredPermission.Level.ADMIN)).isFalse();
    assertThat(may(auth, new RequiredPermission.ReadUser("app"))).isTrue();
    assertThat(may(auth, new RequiredPermission.ReadUser("root"))).isFalse();
    assertThat(may(auth, new RequiredPermission.ReadRole("r"))).isTrue();
    assertThat(may(auth, new RequiredPermission.ReadRole("root"))).isFalse();
  }

  @Test
  void renewalNeedsOwnershipOrWritePermissionOnAllKeys() {
    AuthState auth = with(permission(Permission.Kind.WRITE, "a", "b"));
    owners.putAll(Map.of(1L, APP, 2L, OTHER, 3L, User.NO_ID, 4L, OTHER, 5L, OTHER));
    attached.put(1L, new TreeSet<>(List.of(ByteArray.utf8("z"))));
    attached.put(4L, new TreeSet<>(List.of(ByteArray.utf8("a1"), ByteArray.utf8("a2"))));
    attached.put(5L, new TreeSet<>(List.of(ByteArray.utf8("a1"), ByteArray.utf8("b"))));
    assertThat(may(auth, new RequiredPermission.RenewLease(1))).isTrue();
    assertThat(may(auth, new RequiredPermission.RenewLease(2))).isFalse();
    assertThat(may(auth, new RequiredPermission.RenewLease(3))).isTrue();
    assertThat(may(auth, new RequiredPermission.RenewLease(4))).isTrue();
    assertThat(may(auth, new RequiredPermission.RenewLease(5))).isFalse();
    assertThat(may(auth, new RequiredPermission.RenewLease(99))).as("no such lease").isTrue();
  }

  @Test
  void revokeNeedsWritePermissionOnAllKeysOrOwnershipIfNone() {
    AuthState auth = with(permission(Permission.Kind.WRITE, "a", "b"));
    owners.putAll(Map.of(1L, APP, 2L, APP, 3L, OTHER, 4L, OTHER));
    attached.put(1L, new TreeSet<>(List.of(ByteArray.utf8("z"))));
    attached.put(4L, new TreeSet<>(List.of(ByteArray.utf8("a1"))));
    assertThat(may(auth, new RequiredPermission.RevokeLease(1)))
        .as("own, with a key of others")
        .isFalse();
    assertThat(may(auth, new RequiredPermission.RevokeLease(2))).isTrue();
    assertThat(may(auth, new RequiredPermission.RevokeLease(3))).isFalse();
    assertThat(may(auth, new RequiredPermission.RevokeLease(4))).isTrue();
  }

  @Test
  void leaseCheckCostsOneLookupPerPermittedRangeNotPerKey() {
    AuthState auth =
        with(
            permission(Permission.Kind.WRITE, "a", "b"),
            permission(Permission.Kind.WRITE, "c", "d"));
    owners.put(1L, User.NO_ID);
    TreeSet<ByteArray> keys = new TreeSet<>();
    for (int i = 0; i < 5000; i++) {
      keys.add(ByteArray.utf8("a" + i));
      keys.add(ByteArray.utf8("c" + i));
    }
    attached.put(1L, keys);
    assertThat(may(auth, new RequiredPermission.RenewLease(1))).isTrue();
    assertThat(looks).isLessThanOrEqualTo(3);
  }

  @Test
  void aTransactionWithoutOperationsNeedsAUser() {
    Transaction empty = new Transaction(List.of(), List.of(), List.of());
    assertThat(TxnPermissions.of(empty)).containsExactly(RequiredPermission.Level.USER);
    assertThat(TxnPermissions.of(Transaction.of(new TxnOp.Nested(empty))))
        .containsExactly(RequiredPermission.Level.USER);
  }

  @Test
  void transactionNeedsThePermissionsOfAllItsOperations() {
    ByteArray key = ByteArray.utf8("k");
    KeyBounds single = KeyBounds.single(key);
    Comparison comparison =
        new Comparison(
            KeyBounds.single(ByteArray.utf8("c")),
            Comparison.Target.VALUE,
            Comparison.Relation.EQUAL,
            0,
            ByteArray.EMPTY);
    Transaction inner =
        new Transaction(
            List.of(comparison),
            List.of(new TxnOp.Put(key, ByteArray.EMPTY, 7, false, false, true)),
            List.of(new TxnOp.DeleteRange(single, true)));
    Transaction outer =
        new Transaction(
            List.of(),
            List.of(new TxnOp.Range(RangeQuery.all(single))),
            List.of(new TxnOp.Nested(inner)));
    RequiredPermission read = new RequiredPermission.Keys(Verb.READ, single);
    RequiredPermission write = new RequiredPermission.Keys(Verb.WRITE, single);
    assertThat(TxnPermissions.of(outer))
        .containsExactly(
            read,
            new RequiredPermission.Keys(Verb.READ, comparison.range()),
            write,
            read,
            new RequiredPermission.RenewLease(7),
            write,
            read);
  }

  @Test
  void permissionWithinAnotherDoesNotNarrowIt() {
    AuthState auth =
        with(
            permission(Permission.Kind.READ, "a", "f"),
            permission(Permission.Kind.READ, "b", "c"),
            permission(Permission.Kind.READ, "e", OPEN_END),
            permission(Permission.Kind.READ, "x", "y"));
    assertThat(may(auth, keys(Verb.READ, "a", OPEN_END))).isTrue();
  }

  @Test
  void leaseIsVisibleToItsOwnerOrWithoutOneToReadersOfItsKeys() {
    AuthState auth = with(permission(Permission.Kind.READ, "b", OPEN_END));
    owners.putAll(Map.of(1L, APP, 2L, OTHER, 3L, User.NO_ID, 4L, User.NO_ID));
    attached.put(3L, new TreeSet<>(List.of(ByteArray.utf8("b"))));
    attached.put(4L, new TreeSet<>(List.of(ByteArray.utf8("a"), ByteArray.utf8("b"))));
    assertThat(
            LongStream.rangeClosed(1, 4)
                .filter(id -> may(auth, new RequiredPermission.ViewLease(id))))
        .containsExactly(1L, 3L);
    assertThat(may(auth, new RequiredPermission.ReadAttached(3))).isTrue();
    assertThat(may(auth, new RequiredPermission.ReadAttached(4))).isFalse();
  }
}
