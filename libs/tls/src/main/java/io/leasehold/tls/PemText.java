package io.leasehold.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;

/** Writes PEM files atomically, so that readers never see a partial file. Stateless. */
public final class PemText {
  static final String REVOCATION_LIST = "X509 CRL";

  private static final int LINE_LENGTH = 64;
  private static final String ONLY_OWNER = "rw-------";
  private static final String POSIX = "posix";

  private PemText() {}

  static String of(String type, byte[] content) {
    String lines = Base64.getMimeEncoder(LINE_LENGTH, new byte[] {'\n'}).encodeToString(content);
    return "-----BEGIN " + type + "-----\n" + lines + "\n-----END " + type + "-----\n";
  }

  /** Returns certificates in their order. */
  public static String of(List<X509Certificate> certificates) {
    StringBuilder text = new StringBuilder();
    for (X509Certificate certificate : certificates) {
      try {
        text.append(of("CERTIFICATE", certificate.getEncoded()));
      } catch (CertificateEncodingException e) {
        throw new IllegalArgumentException("a certificate without its bytes", e);
      }
    }
    return text.toString();
  }

  /**
   * Writes a certificate with its chain, and its key, which only the owner of the file may read.
   * The key comes last: until then, a reader finds a mismatched pair.
   */
  public static void write(Credentials credentials, Path certificateFile, Path keyFile)
      throws IOException {
    write(certificateFile, of(credentials.chain()), false);
    write(keyFile, of("PRIVATE KEY", credentials.key().getEncoded()), true);
  }

  /** Writes or replaces a world-readable file. */
  public static void write(Path file, String text) throws IOException {
    write(file, text, false);
  }

  private static void write(Path file, String text, boolean isSecret) throws IOException {
    Path target = file.toAbsolutePath();
    FileAttribute<?>[] mode =
        isSecret && target.getFileSystem().supportedFileAttributeViews().contains(POSIX)
            ? new FileAttribute<?>[] {
              PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(ONLY_OWNER))
            }
            : new FileAttribute<?>[0];
    Path written = target.resolveSibling("." + target.getFileName() + ".new");
    Files.deleteIfExists(written);
    Path made = Files.createFile(written, mode);
    Files.write(made, text.getBytes(StandardCharsets.US_ASCII));
    Files.move(made, target, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
  }
}
