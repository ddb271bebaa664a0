package io.leasehold.server.auth;

import io.grpc.Context;
import io.leasehold.core.auth.AuthState;
import io.leasehold.core.auth.User;
import io.leasehold.core.command.ClientIdentity;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the authenticated sender of a request, by user and address, for permission checks and
 * the audit log.
 *
 * @param identity goes into the log with the client's changes; its address is never empty
 * @param isAsked whether the client was asked to authenticate; false while login is not required
 * @param userId ID of the logged-in user; {@link User#NO_ID} when a certificate names the user,
 *     since it also matches later users of that name
 */
public record Caller(ClientIdentity identity, boolean isAsked, long userId) {
  /** Stands for a client whose address is not known, such as one within this process. */
  private static final String NO_ADDRESS = "unknown";

  private static final Context.Key<Caller> KEY = Context.key("leasehold-caller");

  /** An unidentified caller. */
  public static final Caller UNKNOWN = of("", NO_ADDRESS);

  /** Returns a client whose certificate names a user; an empty name for one without a user. */
  public static Caller of(String user, String address) {
    return new Caller(new ClientIdentity(user, address), true, User.NO_ID);
  }

  /** Returns a client that logged in. */
  static Caller loggedIn(User user, String address) {
    return new Caller(new ClientIdentity(user.name(), address), true, user.id());
  }

  /** Returns a client that was not required to log in. */
  static Caller notAsked(String address) {
    return new Caller(new ClientIdentity("", address), false, User.NO_ID);
  }

  /**
   * Returns the caller's user as of now; null when there is none, or when another one has taken the
   * name since the caller logged in.
   */
  public @Nullable User userIn(AuthState auth) {
    User user = auth.user(user());
    return user != null && (userId == User.NO_ID || userId == user.id()) ? user : null;
  }

  /**
   * Returns whether a stream must be reopened: the client may have a user, but was not asked to
   * authenticate before permissions were enforced.
   */
  public boolean mustLogIn() {
    return !isAsked && user().isEmpty();
  }

  /** Returns the caller of the call being started. */
  public static Caller current() {
    Caller caller = KEY.get();
    return caller == null ? UNKNOWN : caller;
  }

  /** Returns a context in which this caller is the {@link #current} one. */
  public Context inContext(Context context) {
    return context.withValue(KEY, this);
  }

  /** Formats an address for the log and the audit log. */
  public static String addressOf(@Nullable SocketAddress address) {
    if (address instanceof InetSocketAddress inet && !inet.isUnresolved()) {
      String host = inet.getAddress().getHostAddress();
      return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + inet.getPort();
    }
    return NO_ADDRESS;
  }

  /** Returns the name of the user; empty for none. */
  public String user() {
    return identity.user();
  }

  public String address() {
    return identity.address();
  }
}
