package io.leasehold.server.auth;

import at.favre.lib.crypto.bcrypt.BCrypt;
import io.leasehold.core.auth.User;
import io.leasehold.core.time.NanoClock;
import io.leasehold.core.time.RandomSource;
import io.leasehold.server.config.RootPassword;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Hashes and verifies passwords with bcrypt, which is deliberately slow, on dedicated threads. A
 * verified password is cached in memory as a keyed hash for a few minutes, so clients may log in as
 * often as they like. Any change of the user's password invalidates the cache entry.
 */
final class Passwords {
  static final int BYTES_MAX = RootPassword.BYTES_MAX;

  private static final long RECOGNISED_NANOS = TimeUnit.MINUTES.toNanos(10);
  private static final int RECOGNISED_MAX = 100_000;
  private static final int SALT_LONGS = 2;
  private static final int SECRET_LONGS = 4;

  /** The result of a login attempt. */
  enum Verdict {
    RIGHT,
    WRONG,
    /** Too many failed attempts came from this address, so the password was not checked. */
    TOO_MANY_WRONG,
    /** Too many password checks are queued. */
    OVERLOADED
  }

  @SuppressWarnings("ArrayRecordComponent") // never compared as a whole
  private record Recognised(byte[] mac, long untilNanos) {}

  private final int cost;
  private final NanoClock clock;
  private final RandomSource random;
  private final Executor threads;
  private final LoginAttemptLimiter attempts;
  private final byte[] secret;
  private final ConcurrentHashMap<String, Recognised> recognised = new ConcurrentHashMap<>();

  /** Dummy hash for unknown users, so that response time does not reveal whether a user exists. */
  private volatile byte @Nullable [] dummyHash;

  /**
   * @param cost bcrypt cost, as a power of two
   * @param threads run tasks of about 100 ms; reject tasks when overloaded
   */
  Passwords(int cost, NanoClock clock, RandomSource random, Executor threads) {
    this.cost = cost;
    this.clock = clock;
    this.random = random;
    this.threads = threads;
    this.attempts = new LoginAttemptLimiter(clock);
    this.secret = randomBytes(SECRET_LONGS);
  }

  private byte[] randomBytes(int longs) {
    ByteBuffer bytes = ByteBuffer.allocate(longs * Long.BYTES);
    for (int i = 0; i < longs; i++) {
      bytes.putLong(random.nextLong());
    }
    return bytes.array();
  }

  /** Returns whether a password is too long to be hashed whole. */
  static boolean isTooLong(String password) {
    return password.getBytes(StandardCharsets.UTF_8).length > BYTES_MAX;
  }

  /**
   * Hashes a password for the record of a user.
   *
   * @param overloaded called instead when the queue is full
   */
  void hash(String password, Consumer<String> hashed, Runnable overloaded) {
    run(() -> hashed.accept(hashNow(password)), overloaded);
  }

  /** Hashes a password on the calling thread. */
  String hashNow(String password) {
    return new String(hashOf(bytes(password)), StandardCharsets.UTF_8);
  }

  private byte[] hashOf(byte[] password) {
    return BCrypt.withDefaults().hash(cost, randomBytes(SALT_LONGS), password);
  }

  private static byte[] bytes(String password) {
    return password.getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Checks a password.
   *
   * @param user null when there is none of that name
   * @param address where the attempt comes from
   */
  void check(
      String name,
      @Nullable User user,
      String password,
      String address,
      Consumer<Verdict> verdict) {
    byte[] mac = macOf(user == null ? "" : user.passwordHash(), password);
    long fingerprint = ByteBuffer.wrap(mac).getLong();
    if (user != null && isRecognised(name, mac)) {
      verdict.accept(Verdict.RIGHT);
    } else if (!attempts.allows(name, address)) {
      verdict.accept(Verdict.TOO_MANY_WRONG);
    } else if (attempts.isRepeated(name, address, fingerprint)) {
      verdict.accept(Verdict.WRONG);
    } else {
      run(
          () -> {
            if (!attempts.allows(name, address)) {
              verdict.accept(Verdict.TOO_MANY_WRONG); // attempts queued ahead of this one failed
              return;
            }
            boolean isRight = isRight(user, password);
            if (isRight) {
              recognise(name, mac);
            } else {
              attempts.wasWrong(name, address, fingerprint);
            }
            verdict.accept(isRight ? Verdict.RIGHT : Verdict.WRONG);
          },
          () -> verdict.accept(Verdict.OVERLOADED));
    }
  }

  /** Verifies a password on the calling thread. */
  boolean isRight(@Nullable User user, String password) {
    String stored = user == null ? "" : user.passwordHash();
    boolean hasPassword = !stored.isEmpty() && !stored.equals(User.PASSWORD_UNSET);
    byte[] hash = hasPassword ? bytes(stored) : dummyHash();
    // Older releases of etcd took longer passwords, and hashed their beginning.
    byte[] given = bytes(password);
    boolean fits =
        BCrypt.verifyer()
            .verify(Arrays.copyOf(given, Math.min(given.length, BYTES_MAX)), hash)
            .verified;
    return hasPassword && fits;
  }

  private byte[] dummyHash() {
    byte[] known = dummyHash;
    if (known == null) {
      known = hashOf(secret);
      dummyHash = known;
    }
    return known;
  }

  /** Also covers the stored hash, so that a password change invalidates the cache entry. */
  private byte[] macOf(String storedHash, String password) {
    byte[] stored = bytes(storedHash);
    byte[] given = bytes(password);
    return SimpleTokens.mac(
        secret,
        ByteBuffer.allocate(Integer.BYTES + stored.length + given.length)
            .putInt(stored.length)
            .put(stored)
            .put(given)
            .array());
  }

  private boolean isRecognised(String name, byte[] mac) {
    Recognised known = recognised.get(name);
    return known != null
        && clock.nanoTime() - known.untilNanos() < 0
        && MessageDigest.isEqual(known.mac(), mac);
  }

  private void recognise(String name, byte[] mac) {
    if (recognised.size() >= RECOGNISED_MAX) {
      recognised.clear();
    }
    recognised.put(name, new Recognised(mac, clock.nanoTime() + RECOGNISED_NANOS));
  }

  private void run(Runnable task, Runnable overloaded) {
    try {
      threads.execute(task);
    } catch (RejectedExecutionException e) {
      overloaded.run();
    }
  }
}
