package io.leasehold.tls;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** Creates the trust managers that verify the other side of a connection. Stateless. */
public final class TrustManagers {
  private TrustManagers() {}

  /** Returns a trust manager for the CAs that the JDK trusts. */
  public static X509ExtendedTrustManager ofJdk() {
    X509ExtendedTrustManager trust = of((KeyStore) null);
    return current(() -> trust);
  }

  /**
   * Returns a trust manager that accepts only certificates that these CAs issued and the rules
   * allow.
   *
   * @param authorities may be empty: then no certificate is trusted
   */
  public static X509ExtendedTrustManager of(
      List<X509Certificate> authorities, CertificateRules rules) {
    try {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      for (int i = 0; i < authorities.size(); i++) {
        store.setCertificateEntry("authority-" + i, authorities.get(i));
      }
      X509ExtendedTrustManager trust = of(store);
      return new RuleChecking(() -> trust, rules);
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalStateException("every JDK keeps certificates in memory", e);
    }
  }

  private static X509ExtendedTrustManager of(@Nullable KeyStore store) {
    try {
      TrustManagerFactory factory =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      factory.init(store);
      for (TrustManager manager : factory.getTrustManagers()) {
        if (manager instanceof X509ExtendedTrustManager found) {
          return found;
        }
      }
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK cannot check certificates", e);
    }
    throw new IllegalStateException("this JDK cannot check certificates");
  }

  /** Returns a trust manager that delegates each call to the current one, which may be replaced. */
  static X509ExtendedTrustManager current(Supplier<X509ExtendedTrustManager> trust) {
    return new RuleChecking(trust, CertificateRules.NONE);
  }

  /** Returns a trust manager that accepts any certificate: encryption without authentication. */
  public static X509ExtendedTrustManager ofEverybody() {
    return new AcceptingAll();
  }

  /** Verifies a certificate's issuer with the JDK, then checks its content against the rules. */
  private static final class RuleChecking extends X509ExtendedTrustManager {
    private final Supplier<X509ExtendedTrustManager> trust;
    private final CertificateRules rules;

    RuleChecking(Supplier<X509ExtendedTrustManager> trust, CertificateRules rules) {
      this.trust = trust;
      this.rules = rules;
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      trust.get().checkClientTrusted(chain, type);
      rules.check(List.of(chain));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, @Nullable Socket socket)
        throws CertificateException {
      trust.get().checkClientTrusted(chain, type, socket);
      rules.check(List.of(chain));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, @Nullable SSLEngine engine)
        throws CertificateException {
      trust.get().checkClientTrusted(chain, type, engine);
      rules.check(List.of(chain));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      trust.get().checkServerTrusted(chain, type);
      rules.check(List.of(chain));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, @Nullable Socket socket)
        throws CertificateException {
      if (socket instanceof SSLSocket secured
          && checkOddHost(chain, type, secured.getHandshakeSession())) {
        return;
      }
      trust.get().checkServerTrusted(chain, type, socket);
      rules.check(List.of(chain));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, @Nullable SSLEngine engine)
        throws CertificateException {
      if (engine != null && checkOddHost(chain, type, engine.getHandshakeSession())) {
        return;
      }
      trust.get().checkServerTrusted(chain, type, engine);
      rules.check(List.of(chain));
    }

    /**
     * Checks a server whose name the JDK refuses to compare, such as one with an underscore.
     *
     * @return false, without a check, for any other server
     */
    private boolean checkOddHost(X509Certificate[] chain, String type, @Nullable SSLSession session)
        throws CertificateException {
      String host = session == null ? null : session.getPeerHost();
      if (host == null || !HostNames.isRefusedByJdk(host)) {
        return false;
      }
      checkServerTrusted(chain, type);
      if (!HostNames.matches(chain[0], host)) {
        throw new CertificateException(
            "No subject alternative DNS name matching " + host + " found.");
      }
      return true;
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return trust.get().getAcceptedIssuers();
    }
  }

  private static final class AcceptingAll extends X509ExtendedTrustManager {
    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) {}

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, @Nullable Socket socket) {}

    @Override
    public void checkClientTrusted(
        X509Certificate[] chain, String type, @Nullable SSLEngine engine) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, @Nullable Socket socket) {}

    @Override
    public void checkServerTrusted(
        X509Certificate[] chain, String type, @Nullable SSLEngine engine) {}

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
