package io.leasehold.core.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.key.ByteArray;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class AuthChangeApplierTest {
  private static final ByteArray SECRET = ByteArray.utf8("secret");

  private AuthState state;

  @BeforeEach
  void begin() {
    state = AuthState.INITIAL;
  }

  private AuthResult apply(AuthChange change) {
    AuthState before = state;
    AuthChangeApplier.Applied applied = AuthChangeApplier.apply(before, change);
    state = applied.state();
    if (applied.result() != AuthResult.DONE) {
      assertThat(state).isSameAs(before);
    }
    return applied.result();
  }

  private AuthResult enable(AuthMode mode) {
    return apply(new AuthChange.Enable(mode, SECRET));
  }

  private void addRoot() {
    apply(new AuthChange.AddUser("root", "hash"));
    apply(new AuthChange.GrantRole("root", "root"));
  }

  private static Permission read(String key, String end) {
    return new Permission(Permission.Kind.READ, ByteArray.utf8(key), ByteArray.utf8(end));
  }

  @Test
  void permissionChecksRequireAnAdministrator() {
    assertThat(enable(AuthMode.ON)).isEqualTo(AuthResult.NO_ROOT_USER);
    apply(new AuthChange.AddUser("root", "hash"));
    assertThat(enable(AuthMode.ON)).isEqualTo(AuthResult.NO_ROOT_ROLE);
    apply(new AuthChange.GrantRole("root", "root"));
    assertThat(enable(AuthMode.ON)).isEqualTo(AuthResult.DONE);
    assertThat(enable(AuthMode.ON)).isEqualTo(AuthResult.UNCHANGED);
    assertThat(state.mode()).isEqualTo(AuthMode.ON);
  }

  @Test
  void rootCannotBeRemovedWhileAuthIsEnabled() {
    addRoot();
    apply(new AuthChange.AddRole("root"));
    enable(AuthMode.ON);
    assertThat(apply(new AuthChange.DeleteUser("root"))).isEqualTo(AuthResult.INVALID);
    assertThat(apply(new AuthChange.RevokeRole("root", "root"))).isEqualTo(AuthResult.INVALID);
    assertThat(apply(new AuthChange.DeleteRole("root"))).isEqualTo(AuthResult.INVALID);
    apply(new AuthChange.Disable());
    assertThat(apply(new AuthChange.DeleteRole("root"))).isEqualTo(AuthResult.DONE);
    assertThat(state.user("root").isAdmin()).isFalse();
  }

  @Test
  void tokenKeySurvivesTheSwitchFromReportOnlyToEnforcing() {
    addRoot();
    enable(AuthMode.REPORT_ONLY);
    apply(new AuthChange.Enable(AuthMode.ON, ByteArray.utf8("another")));
    assertThat(state.tokenKey()).isEqualTo(SECRET);
    apply(new AuthChange.Disable());
    assertThat(state.tokenKey().isEmpty()).isTrue();
    apply(new AuthChange.Enable(AuthMode.ON, ByteArray.utf8("another")));
    assertThat(state.tokenKey()).isEqualTo(ByteArray.utf8("another"));
  }

  @Test
  void passwordChangeInvalidatesOnlyThatUsersTokens() {
    apply(new AuthChange.AddUser("a", "1"));
    apply(new AuthChange.AddUser("b", "1"));
    long issued = state.revision();
    apply(new AuthChange.ChangePassword("a", "2"));
    assertThat(state.user("a").passwordRevision()).isGreaterThan(issued);
    assertThat(state.user("b").passwordRevision()).isLessThanOrEqualTo(issued);
    apply(new AuthChange.DeleteUser("b"));
    apply(new AuthChange.AddUser("b", "1"));
    assertThat(state.user("b").passwordRevision()).isGreaterThan(issued);
  }

  @Test
  void rolesAreAddedGrantedRevokedAndDeleted() {
    assertThat(apply(new AuthChange.AddRole(""))).isEqualTo(AuthResult.NO_ROLE_NAME);
    assertThat(apply(new AuthChange.AddUser("", "x"))).isEqualTo(AuthResult.NO_USER_NAME);
    apply(new AuthChange.AddUser("a", ""));
    assertThat(apply(new AuthChange.AddUser("a", ""))).isEqualTo(AuthResult.USER_EXISTS);
    assertThat(apply(new AuthChange.GrantRole("a", "r"))).isEqualTo(AuthResult.ROLE_NOT_FOUND);
    assertThat(apply(new AuthChange.GrantRole("b", "r"))).isEqualTo(AuthResult.USER_NOT_FOUND);
    apply(new AuthChange.AddRole("r"));
    assertThat(apply(new AuthChange.AddRole("r"))).isEqualTo(AuthResult.ROLE_EXISTS);
    assertThat(apply(new AuthChange.RevokeRole("a", "r"))).isEqualTo(AuthResult.ROLE_NOT_GRANTED);
    assertThat(apply(new AuthChange.GrantRole("a", "r"))).isEqualTo(AuthResult.DONE);
    assertThat(apply(new AuthChange.GrantRole("a", "r"))).isEqualTo(AuthResult.UNCHANGED);
    apply(new AuthChange.DeleteRole("r"));
    assertThat(state.user("a").roles()).isEmpty();
  }

  @Test
  void grantReplacesThePermissionForTheSameRange() {
    apply(new AuthChange.AddRole("r"));
    apply(new AuthChange.GrantPermission("r", read("b", "")));
    apply(new AuthChange.GrantPermission("r", read("a", "c")));
    Permission write = new Permission(Permission.Kind.WRITE, ByteArray.utf8("b"), ByteArray.EMPTY);
    apply(new AuthChange.GrantPermission("r", write));
    assertThat(state.role("r").permissions()).containsExactly(read("a", "c"), write);
    assertThat(apply(new AuthChange.RevokePermission("r", ByteArray.utf8("a"), ByteArray.EMPTY)))
        .isEqualTo(AuthResult.PERMISSION_NOT_GRANTED);
    assertThat(
            apply(new AuthChange.RevokePermission("r", ByteArray.utf8("a"), ByteArray.utf8("c"))))
        .isEqualTo(AuthResult.DONE);
    assertThat(apply(new AuthChange.GrantPermission("r", read("", "\0"))))
        .isEqualTo(AuthResult.INVALID);
    assertThat(apply(new AuthChange.GrantPermission("r", read("c", "a"))))
        .isEqualTo(AuthResult.INVALID);
  }

  @Test
  void aUsersOwnLimitOverridesTheDefault() {
    assertThat(state.limitOf(Limit.Kind.USER_LEASES, "a")).isEqualTo(Long.MAX_VALUE);
    apply(new AuthChange.SetLimit(new Limit(Limit.Kind.USER_LEASES, ByteArray.EMPTY, 10)));
    apply(new AuthChange.SetLimit(new Limit(Limit.Kind.USER_LEASES, ByteArray.utf8("a"), 20)));
    apply(new AuthChange.SetLimit(new Limit(Limit.Kind.USER_LEASES, ByteArray.utf8("a"), 30)));
    assertThat(state.limitOf(Limit.Kind.USER_LEASES, "a")).isEqualTo(30);
    assertThat(state.limitOf(Limit.Kind.USER_LEASES, "b")).isEqualTo(10);
    assertThat(state.limitOf(Limit.Kind.USER_WATCHERS, "a")).isEqualTo(Long.MAX_VALUE);
    apply(new AuthChange.RemoveLimit(Limit.Kind.USER_LEASES, ByteArray.utf8("a")));
    assertThat(state.limitOf(Limit.Kind.USER_LEASES, "a")).isEqualTo(10);
  }

  @Test
  void changesOfMissingUsersAndRolesAreRefused() {
    assertThat(
            List.of(
                apply(new AuthChange.DeleteUser("a")),
                apply(new AuthChange.ChangePassword("a", "x")),
                apply(new AuthChange.RevokeRole("a", "r"))))
        .containsOnly(AuthResult.USER_NOT_FOUND);
    assertThat(
            List.of(
                apply(new AuthChange.DeleteRole("r")),
                apply(new AuthChange.GrantPermission("r", read("a", ""))),
                apply(new AuthChange.RevokePermission("r", ByteArray.utf8("a"), ByteArray.EMPTY))))
        .containsOnly(AuthResult.ROLE_NOT_FOUND);
  }

  @Test
  void removingWhatIsNotSetChangesNothing() {
    assertThat(apply(new AuthChange.Disable())).isEqualTo(AuthResult.UNCHANGED);
    assertThat(apply(new AuthChange.RemoveLimit(Limit.Kind.USER_LEASES, ByteArray.utf8("a"))))
        .isEqualTo(AuthResult.UNCHANGED);
  }

  @Test
  void rootMayLoseItsOtherRoles() {
    addRoot();
    apply(new AuthChange.AddRole("r"));
    apply(new AuthChange.GrantRole("root", "r"));
    enable(AuthMode.ON);
    assertThat(apply(new AuthChange.RevokeRole("root", "r"))).isEqualTo(AuthResult.DONE);
    assertThat(state.user("root").roles()).containsExactly("root");
  }

  @Test
  void limitAppliesOnlyToItsKindAndSubject() {
    apply(new AuthChange.SetLimit(new Limit(Limit.Kind.USER_WATCHERS, ByteArray.utf8("b"), 3)));
    assertThat(state.limitOf(Limit.Kind.USER_WATCHERS, "b")).isEqualTo(3);
    assertThat(state.limitOf(Limit.Kind.USER_WATCHERS, "a")).isEqualTo(Long.MAX_VALUE);
    assertThat(state.limitOf(Limit.Kind.USER_LEASES, "b")).isEqualTo(Long.MAX_VALUE);
  }
}
