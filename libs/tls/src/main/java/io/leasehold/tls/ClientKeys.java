package io.leasehold.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Presents the client certificate to every server that requests one, whichever CAs the server
 * lists. The server then reports an untrusted certificate rather than a missing one. Any thread.
 */
final class ClientKeys extends X509ExtendedKeyManager {
  private final Supplier<@Nullable Credentials> source;

  /** Counts the credentials used so far, and is the alias of the newest. */
  private int number;

  private @Nullable Credentials newest;

  /** The previous credentials, which a handshake in progress may still use. */
  private @Nullable Credentials former;

  /**
   * @param source returns the current credentials; null for none
   */
  ClientKeys(Supplier<@Nullable Credentials> source) {
    this.source = source;
  }

  private synchronized @Nullable String choose() {
    Credentials now = source.get();
    if (now == null) {
      return null;
    }
    if (!now.equals(newest)) {
      former = newest;
      newest = now;
      number++;
    }
    return Integer.toString(number);
  }

  private synchronized @Nullable Credentials named(String alias) {
    return alias.equals(Integer.toString(number)) ? newest : former;
  }

  @Override
  public @Nullable String chooseEngineClientAlias(
      String[] keyTypes, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
    return choose();
  }

  @Override
  public @Nullable String chooseClientAlias(
      String[] keyTypes, Principal @Nullable [] issuers, @Nullable Socket socket) {
    return choose();
  }

  @Override
  public String @Nullable [] getClientAliases(String keyType, Principal @Nullable [] issuers) {
    String alias = choose();
    return alias == null ? null : new String[] {alias};
  }

  @Override
  public X509Certificate @Nullable [] getCertificateChain(String alias) {
    Credentials credentials = named(alias);
    return credentials == null ? null : credentials.chain().toArray(new X509Certificate[0]);
  }

  @Override
  public @Nullable PrivateKey getPrivateKey(String alias) {
    Credentials credentials = named(alias);
    return credentials == null ? null : credentials.key();
  }

  @Override
  public @Nullable String chooseServerAlias(
      String keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
    return null;
  }

  @Override
  public String @Nullable [] getServerAliases(String keyType, Principal @Nullable [] issuers) {
    return null;
  }
}
