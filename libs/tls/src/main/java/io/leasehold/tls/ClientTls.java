package io.leasehold.tls;

import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Creates a client's TLS context from PEM files that may be replaced at run time. Each handshake
 * reads them and uses the new ones if they are complete. Until then the former ones stay in use.
 *
 * <p>Any thread. A handshake reads up to three small files on the thread that it runs on.
 */
public final class ClientTls {
  /** A resumed session keeps the previous connection's certificate. */
  private static final int SESSION_SECONDS = 1;

  private final @Nullable Path trustedCa;
  private final @Nullable Path certificate;
  private final @Nullable Path key;
  private final Consumer<String> refusals;
  private final List<Path> files;
  private FileContents last;
  private Loaded loaded;

  /** What was made of the files. */
  private record Loaded(X509ExtendedTrustManager trust, @Nullable Credentials credentials) {}

  private ClientTls(
      @Nullable Path trustedCa,
      @Nullable Path certificate,
      @Nullable Path key,
      Consumer<String> refusals)
      throws TlsException {
    this.trustedCa = trustedCa;
    this.certificate = certificate;
    this.key = key;
    this.refusals = refusals;
    this.files = Stream.of(trustedCa, certificate, key).filter(Objects::nonNull).toList();
    this.last = FileContents.read(files);
    this.loaded = load(trustedCa, certificate, key, last);
  }

  /**
   * Returns a TLS context for the files.
   *
   * @param trustedCa the CAs that issue members' certificates; null for those that the JDK trusts
   * @param certificate presented to members that request a certificate; null for none
   * @param key the key of that certificate
   * @param refusals receives a one-line reason when replaced files are rejected
   * @throws TlsException if a file cannot be used now
   */
  public static SSLContext context(
      @Nullable Path trustedCa,
      @Nullable Path certificate,
      @Nullable Path key,
      Consumer<String> refusals)
      throws TlsException {
    ClientTls tls = new ClientTls(trustedCa, certificate, key, refusals);
    return context(
        new ClientKeys(() -> tls.current().credentials()),
        TrustManagers.current(() -> tls.current().trust()));
  }

  /**
   * Returns a TLS context that encrypts but does not verify the server.
   *
   * @param credentials presented to members that request a certificate; null for none
   */
  public static SSLContext trustingEverybody(@Nullable Credentials credentials) {
    return context(new ClientKeys(() -> credentials), TrustManagers.ofEverybody());
  }

  private static SSLContext context(KeyManager keys, TrustManager trust) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(new KeyManager[] {keys}, new TrustManager[] {trust}, null);
      context.getClientSessionContext().setSessionTimeout(SESSION_SECONDS);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK has no TLS", e);
    }
  }

  private static Loaded load(
      @Nullable Path trustedCa,
      @Nullable Path certificate,
      @Nullable Path key,
      FileContents contents)
      throws TlsException {
    if ((certificate == null) != (key == null)) {
      throw new TlsException("a certificate and its key must be given together");
    }
    return new Loaded(
        trustedCa == null
            ? TrustManagers.ofJdk()
            : TrustManagers.of(
                Certificates.parse(trustedCa, contents.text(trustedCa)), CertificateRules.NONE),
        certificate == null || key == null ? null : Credentials.parse(certificate, key, contents));
  }

  /** Returns the files' current content, or their last valid content. */
  private synchronized Loaded current() {
    FileContents contents = FileContents.read(files);
    if (!contents.equals(last)) {
      last = contents;
      try {
        loaded = load(trustedCa, certificate, key, contents);
      } catch (TlsException e) {
        refusals.accept(e.getMessage() + "; the previous files stay in use");
      }
    }
    return loaded;
  }
}
