package io.leasehold.server.wiring;

import io.grpc.Attributes;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.leasehold.server.auth.CertificateUsers;
import io.leasehold.server.config.CertificateName;
import io.leasehold.tls.port.ClientCertificate;
import java.security.cert.CertificateParsingException;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Extracts the user name from one kind of name in a client's certificate. Stateless. */
record CertificateNames(CertificateName kind) implements CertificateUsers {
  /* Kinds of alternative names, by RFC 5280. */

  private static final int EMAIL = 1;
  private static final int DNS = 2;
  private static final int URI = 6;

  @Override
  public String userOf(Attributes call) {
    return userOf(ClientCertificate.of(call));
  }

  @Override
  public String userOf(Channel connection) {
    return userOf(ClientCertificate.of(connection));
  }

  private String userOf(@Nullable ClientCertificate shown) {
    if (shown == null) {
      return "";
    }
    return switch (kind) {
      case CN -> shown.commonName();
      case DNS -> alternativeName(shown, DNS);
      case EMAIL -> alternativeName(shown, EMAIL);
      case URI -> alternativeName(shown, URI);
    };
  }

  /** Returns the first alternative name of a kind; empty when there is none. */
  private static String alternativeName(ClientCertificate shown, int kind) {
    Collection<List<?>> names;
    try {
      names = shown.certificate().getSubjectAlternativeNames();
    } catch (CertificateParsingException e) {
      return ""; // the certificate has no readable name
    }
    if (names != null) {
      for (List<?> name : names) {
        if (name.get(0).equals(kind)) {
          return String.valueOf(name.get(1));
        }
      }
    }
    return "";
  }
}
