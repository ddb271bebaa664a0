package io.leasehold.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.tls.CertificateSpec.Usage;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.RSAPublicKey;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests reading real-world variants of PEM files, and the errors for unusable ones. */
final class PemFilesTest {
  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
  private static final Duration YEAR = Duration.ofDays(365);
  private static final String EC = "1.2.840.10045.2.1";

  @TempDir Path home;
  private CertificateAuthority authority;
  private Credentials member;
  private String certificates;
  private String key;

  @BeforeEach
  void issue() {
    authority = CertificateAuthority.create("test CA", NOW, YEAR);
    member = authority.issue(new CertificateSpec("n1", List.of("n1"), Usage.MEMBER, NOW, YEAR));
    certificates = PemText.of(member.chain());
    key = PemText.of("PRIVATE KEY", member.key().getEncoded());
  }

  private Credentials read(String certificateText, String keyText) throws Exception {
    return read(certificateText, keyText, StandardCharsets.UTF_8);
  }

  private Credentials read(String certificateText, String keyText, Charset encoding)
      throws IOException, TlsException {
    return Credentials.read(
        Files.write(home.resolve("cert.pem"), certificateText.getBytes(encoding)),
        Files.write(home.resolve("key.pem"), keyText.getBytes(encoding)));
  }

  @Test
  void keysForTokensMayBeCertificatesOrPkcs1() throws Exception {
    assertThat(SigningKeys.publicKey(Files.writeString(home.resolve("cert.pem"), certificates)))
        .isEqualTo(member.chain().get(0).getPublicKey());

    KeyPair pair = KeyPairGenerator.getInstance("RSA").generateKeyPair();
    RSAPublicKey rsa = (RSAPublicKey) pair.getPublic();
    byte[] open = Der.sequence(Der.integer(rsa.getModulus()), Der.integer(rsa.getPublicExponent()));
    byte[] secret = Der.content(Der.part(pair.getPrivate().getEncoded(), Der.OCTET_STRING));
    Path publicFile = Files.writeString(home.resolve("pub"), PemText.of("RSA PUBLIC KEY", open));
    Path privateFile =
        Files.writeString(home.resolve("priv"), PemText.of("RSA PRIVATE KEY", secret));
    assertThat(SigningKeys.publicKey(publicFile)).isEqualTo(rsa);
    assertThat(SigningKeys.publicKeyOf(privateFile)).isEqualTo(rsa);
  }

  @RepeatedTest(8) // either of two points may be the right one
  void thePublicKeyOfAnEcKeyIsDerived() throws Exception {
    assertThat(SigningKeys.publicKeyOf(Files.writeString(home.resolve("key.pem"), key)))
        .isEqualTo(member.chain().get(0).getPublicKey());
  }

  @Test
  void filesMayHaveABomCrlfAndTextAroundTheBlocks() throws Exception {
    String prose = "subject=CN = n1\nMade: yesterday\n\n";
    for (String mark : List.of("", "\ufeff")) {
      for (Charset encoding : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
        assertThat(
                read(
                    mark + (prose + certificates + prose).replace("\n", "\r\n"),
                    mark + prose + key,
                    encoding))
            .isEqualTo(member);
      }
    }
    assertThat(read(certificates + key, certificates + key)).isEqualTo(member);
  }

  @Test
  void chainsMayBeInAnyOrder() throws Exception {
    Credentials subordinate =
        new CertificateAuthority(authority.own())
            .issue(new CertificateSpec("sub CA", List.of(), Usage.AUTHORITY, NOW, YEAR));
    Credentials leaf =
        new CertificateAuthority(subordinate)
            .issue(new CertificateSpec("n2", List.of("n2"), Usage.MEMBER, NOW, YEAR));
    assertThat(leaf.chain()).hasSize(2);
    List<String> parts = new ArrayList<>();
    leaf.chain().forEach(one -> parts.add(PemText.of(List.of(one))));
    Collections.reverse(parts);
    // An unrelated certificate is left out.
    parts.add(0, certificates);
    assertThat(read(String.join("", parts), PemText.of("PRIVATE KEY", leaf.key().getEncoded())))
        .isEqualTo(leaf);
  }

  @Test
  void ecKeysMayBeInSec1Format() throws Exception {
    // PKCS #8 holds it behind a version and the name of the algorithm with that of the curve.
    byte[] encoded = member.key().getEncoded();
    byte[] number = Der.part(Der.content(Der.part(encoded, Der.OCTET_STRING)), Der.OCTET_STRING);
    byte[] names = Der.content(Der.part(encoded, Der.SEQUENCE));
    byte[] curve = Arrays.copyOfRange(names, Der.identifier(EC).length, names.length);
    String beside =
        PemText.of("EC PARAMETERS", curve)
            + PemText.of("EC PRIVATE KEY", Der.sequence(Der.integer(1), number));
    String inside =
        PemText.of(
            "EC PRIVATE KEY", Der.sequence(Der.integer(1), number, Der.numbered(0, true, curve)));
    for (String text : List.of(beside, inside)) {
      Credentials read = read(certificates, text);
      assertThat(((ECPrivateKey) read.key()).getS())
          .isEqualTo(((ECPrivateKey) member.key()).getS());
      assertThat(read.chain()).isEqualTo(member.chain());
    }
  }

  @Test
  void rsaKeysMayBeInPkcs1Format() throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
    generator.initialize(2048);
    KeyPair keys = generator.generateKeyPair();
    byte[] own = Der.content(Der.part(keys.getPrivate().getEncoded(), Der.OCTET_STRING));
    PrivateKey read = PrivateKeys.parse(home, PemText.of("RSA PRIVATE KEY", own));
    assertThat(PrivateKeys.match(read, keys.getPublic())).isTrue();
    assertThat(PrivateKeys.match(read, member.certificate().getPublicKey())).isFalse();
  }

  @Test
  void errorNamesTheUnusableFile() throws Exception {
    Path keyFile = home.resolve("key.pem");
    Path certificateFile = home.resolve("cert.pem");
    assertThatThrownBy(() -> Credentials.read(certificateFile, keyFile))
        .hasMessage(keyFile + ": no such file; check the path");
    assertThatThrownBy(() -> read("see the wiki\n", key))
        .hasMessage("no certificate in " + certificateFile + "; check the path");
    assertThatThrownBy(() -> read(certificates, certificates))
        .hasMessage(keyFile + ": contains no private key; check the path");
    assertThatThrownBy(() -> read(certificates, key.substring(0, key.length() / 2)))
        .hasMessage(keyFile + ": ends in the middle of a block; copy the whole file");
    assertThatThrownBy(() -> read(PemText.of(authority.own().chain()), key))
        .hasMessageStartingWith(keyFile + ": does not match the certificate in ");
    for (String encrypted :
        List.of(
            PemText.of("ENCRYPTED PRIVATE KEY", new byte[40]),
            PemText.of("RSA PRIVATE KEY", new byte[40])
                .replaceFirst("\n", "\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-256-CBC,00FF\n\n"))) {
      assertThatThrownBy(() -> read(certificates, encrypted))
          .isInstanceOf(TlsException.class)
          .hasMessageStartingWith(keyFile + ": encrypted keys are not supported");
    }
  }

  @Test
  void revocationListsAreReadByIssuerAndSerial() throws Exception {
    CertificateAuthority other = CertificateAuthority.create("other CA", NOW, YEAR);
    BigInteger serial = member.certificate().getSerialNumber();
    Instant since = NOW.plus(1, ChronoUnit.HOURS);
    Path file = home.resolve("crl.pem");
    PemText.write(
        file,
        authority.revocationList(Map.of(serial, since), NOW, Duration.ofDays(30))
            + other.revocationList(Map.of(), NOW, Duration.ofDays(7)));
    RevocationList list = RevocationList.read(file);
    assertThat(list.revoked())
        .containsExactly(Map.entry(CertificateId.of(member.certificate()), since));
    assertThat(
            list.contains(
                new CertificateId(other.own().certificate().getSubjectX500Principal(), serial)))
        .isFalse();
    assertThat(list.isOverdue(NOW.plus(Duration.ofDays(6)))).isFalse();
    assertThat(list.isOverdue(NOW.plus(Duration.ofDays(8)))).isTrue();
  }

  @Test
  void aKeyIsReadableByItsOwnerAlone() throws Exception {
    PemText.write(member, home.resolve("cert.pem"), home.resolve("key.pem"));
    assertThat(Files.getPosixFilePermissions(home.resolve("key.pem"))).hasSize(2);
    assertThat(Credentials.read(home.resolve("cert.pem"), home.resolve("key.pem")))
        .isEqualTo(member);
    try (var left = Files.list(home)) {
      assertThat(left).hasSize(2);
    }
  }
}
