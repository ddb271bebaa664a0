package io.leasehold.tls;

import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.security.auth.x500.X500Principal;

/** Reads certificates and the names of their subjects. Stateless. */
public final class Certificates {
  private static final String TYPE_SUFFIX = "CERTIFICATE";

  /** The extended key usage "server authentication". */
  static final String SERVER_USAGE = "1.3.6.1.5.5.7.3.1";

  private static final String ANY_USAGE = "2.5.29.37.0";

  private Certificates() {}

  /**
   * Returns all certificates of a file, PEM or DER.
   *
   * @throws TlsException if there is none, or one cannot be read
   */
  public static List<X509Certificate> read(Path file) throws TlsException {
    return parse(file, FileContents.read(List.of(file)).text(file));
  }

  /**
   * Returns all certificates of a file.
   *
   * @param text the file, one character a byte
   */
  static List<X509Certificate> parse(Path file, String text) throws TlsException {
    List<X509Certificate> certificates = new ArrayList<>();
    for (byte[] encoded : PemBlock.contents(file, text, type -> type.endsWith(TYPE_SUFFIX))) {
      certificates.add(decode(file, encoded));
    }
    if (certificates.isEmpty()) {
      throw new TlsException("no certificate in " + file + "; check the path");
    }
    return certificates;
  }

  private static X509Certificate decode(Path file, byte[] encoded) throws TlsException {
    try {
      return decode(encoded);
    } catch (CertificateException e) {
      throw new TlsException(file + ": a certificate is damaged (" + e.getMessage() + ")");
    }
  }

  static X509Certificate decode(byte[] encoded) throws CertificateException {
    return (X509Certificate)
        CertificateFactory.getInstance("X.509")
            .generateCertificate(new ByteArrayInputStream(encoded));
  }

  /** Returns whether one certificate was issued by the subject of the other. */
  public static boolean isIssuedBy(X509Certificate certificate, X509Certificate issuer) {
    if (!certificate.getIssuerX500Principal().equals(issuer.getSubjectX500Principal())) {
      return false;
    }
    try {
      certificate.verify(issuer.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      // Another issuer of the same name, such as the one before a change of the CA.
      return false;
    }
  }

  /** Returns whether the extended key usages of a certificate, if any, allow a server to use it. */
  public static boolean mayServe(X509Certificate certificate) {
    try {
      List<String> usages = certificate.getExtendedKeyUsage();
      return usages == null || usages.contains(SERVER_USAGE) || usages.contains(ANY_USAGE);
    } catch (CertificateParsingException e) {
      return false;
    }
  }

  /** Returns the names and addresses of hosts that a certificate is for. */
  public static List<String> hosts(X509Certificate certificate) {
    List<String> hosts =
        new ArrayList<>(HostNames.alternativeNames(certificate, HostNames.DNS_NAME));
    hosts.addAll(HostNames.alternativeNames(certificate, HostNames.IP_ADDRESS));
    return hosts;
  }

  /** Returns the common name of a certificate's subject; empty if it has none. */
  public static String commonName(X509Certificate certificate) {
    String commonName = "";
    try {
      String name = certificate.getSubjectX500Principal().getName(X500Principal.RFC2253);
      for (Rdn part : new LdapName(name).getRdns()) {
        Attribute found = part.toAttributes().get("CN");
        if (found != null) {
          commonName = String.valueOf(found.get());
        }
      }
    } catch (NamingException e) {
      // What the JDK writes it also reads.
      throw new IllegalStateException(e);
    }
    return commonName;
  }
}
