package io.leasehold.testkit;

import at.favre.lib.crypto.bcrypt.BCrypt;
import io.leasehold.core.auth.AuthChange;
import io.leasehold.core.auth.AuthMode;
import io.leasehold.core.auth.Permission;
import io.leasehold.core.auth.Role;
import io.leasehold.core.auth.User;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.time.RandomSource;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Collects the users configured for a test cluster, and builds the auth changes that create them
 * and enable authentication. Not thread-safe.
 */
final class ClusterUsers {
  /** The minimum bcrypt cost: tests log in often, and their passwords guard nothing. */
  private static final int BCRYPT_COST = 4;

  private static final int TOKEN_KEY_LONGS = 4;
  private static final ByteArray ZERO_BYTE = ByteArray.wrap(new byte[1]);

  private record Login(String password, List<String> prefixes) {}

  private final Map<String, Login> logins = new LinkedHashMap<>();

  void add(String name, String password, List<String> prefixes) {
    if (name.isEmpty() || password.isEmpty()) {
      throw new IllegalArgumentException("a user has a name and a password");
    }
    if (logins.putIfAbsent(name, new Login(password, prefixes)) != null) {
      throw new IllegalArgumentException("there is a user " + name + " already");
    }
  }

  /** Returns the changes that add all users and enable auth; empty if there are no users. */
  List<AuthChange> changes(RandomSource random) {
    List<AuthChange> changes = new ArrayList<>();
    if (logins.isEmpty()) {
      return changes;
    }
    logins.forEach((name, login) -> add(name, login, changes));
    if (!logins.containsKey(User.ROOT)) {
      changes.add(new AuthChange.AddUser(User.ROOT, "")); // rights are not checked without one
      changes.add(new AuthChange.GrantRole(User.ROOT, Role.ROOT));
    }
    ByteBuffer tokenKey = ByteBuffer.allocate(TOKEN_KEY_LONGS * Long.BYTES);
    while (tokenKey.hasRemaining()) {
      tokenKey.putLong(random.nextLong());
    }
    changes.add(new AuthChange.Enable(AuthMode.ON, ByteArray.wrap(tokenKey.array())));
    return changes;
  }

  private static void add(String name, Login login, List<AuthChange> changes) {
    byte[] password = login.password().getBytes(StandardCharsets.UTF_8);
    byte[] hash = BCrypt.withDefaults().hash(BCRYPT_COST, password);
    changes.add(new AuthChange.AddUser(name, new String(hash, StandardCharsets.UTF_8)));
    if (!name.equals(Role.ROOT)) {
      changes.add(new AuthChange.AddRole(name));
      for (String prefix : login.prefixes()) {
        changes.add(new AuthChange.GrantPermission(name, below(prefix)));
      }
    }
    changes.add(new AuthChange.GrantRole(name, name));
  }

  private static Permission below(String prefix) {
    ByteArray first = prefix.isEmpty() ? ZERO_BYTE : ByteArray.utf8(prefix);
    ByteArray end = KeyBounds.prefix(ByteArray.utf8(prefix)).end();
    return new Permission(Permission.Kind.READ_WRITE, first, end == null ? ZERO_BYTE : end);
  }
}
