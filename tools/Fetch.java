import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Authenticator;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.ProxySelector;
import java.net.URI;
import java.net.URLConnection;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Fetches a file unless it is there already, and verifies its SHA-512. Run from source, so that a
 * machine with nothing but a JDK can bootstrap the build.
 *
 * <p>Arguments: URL, target file, expected SHA-512 in hexadecimal.
 */
public final class Fetch {
  private static final int TIMEOUT_MILLIS = 60_000;
  private static final int ATTEMPTS_MAX = 4;
  private static final long FIRST_PAUSE_MILLIS = 500;
  private static final int HTTP_PORT = 80;
  private static final Pattern PROXY =
      Pattern.compile(
          "(?:http://)?(?:(?<user>[^:/]*):(?<password>[^/]*)@)?"
              + "(?<host>[\\w.-]+|\\[.+])(?::(?<port>\\d{1,5}))?/?");

  private Fetch() {}

  public static void main(String[] args) throws Exception {
    URI url = URI.create(args[0]);
    try {
      Optional<String> proxy = variable(url.getScheme() + "_proxy").or(() -> variable("all_proxy"));
      if (proxy.isPresent() && !isExempt(url)) {
        useProxy(proxy.get());
      }
      fetch(url, Path.of(args[1]), args[2]);
    } catch (IOException e) {
      System.err.println("mvnw: cannot fetch " + url + ": " + e);
      System.exit(1);
    }
  }

  /** Retries after a wrong checksum too, because a download can be cut short without an error. */
  private static void fetch(URI url, Path target, String checksum)
      throws IOException, InterruptedException, NoSuchAlgorithmException {
    for (int attempt = 1; ; attempt++) {
      try {
        if (!Files.exists(target)) {
          download(url, target);
        }
        verify(target, checksum);
        return;
      } catch (IOException e) {
        Files.deleteIfExists(target);
        if (attempt == ATTEMPTS_MAX || e instanceof FileNotFoundException) {
          throw e;
        }
        System.err.println("mvnw: retrying after " + e);
        Thread.sleep(FIRST_PAUSE_MILLIS << (attempt - 1));
      }
    }
  }

  private static void download(URI url, Path target) throws IOException {
    URLConnection connection = url.toURL().openConnection();
    connection.setConnectTimeout(TIMEOUT_MILLIS);
    connection.setReadTimeout(TIMEOUT_MILLIS);
    try (InputStream in = connection.getInputStream()) {
      Files.copy(in, target);
    }
  }

  private static void verify(Path file, String expected)
      throws IOException, NoSuchAlgorithmException {
    byte[] digest = MessageDigest.getInstance("SHA-512").digest(Files.readAllBytes(file));
    String actual = HexFormat.of().formatHex(digest);
    if (!actual.equals(expected)) {
      throw new IOException("the file has SHA-512 " + actual + ", expected " + expected);
    }
  }

  /** Reads a variable by its name in lower case, or else in upper case. */
  private static Optional<String> variable(String name) {
    return Stream.of(name, name.toUpperCase(Locale.ROOT))
        .map(System::getenv)
        .filter(value -> value != null && !value.isBlank())
        .findFirst();
  }

  /** Returns whether no_proxy is "*", or lists the URL's host or a domain above it. */
  private static boolean isExempt(URI url) {
    String host = ("." + url.getHost()).toLowerCase(Locale.ROOT);
    return Stream.of(variable("no_proxy").orElse("").toLowerCase(Locale.ROOT).split("[,\\s]+"))
        .map(entry -> entry.replaceFirst("^\\*?\\.", ""))
        .anyMatch(entry -> entry.equals("*") || host.endsWith("." + entry));
  }

  private static void useProxy(String setting) {
    Matcher proxy = PROXY.matcher(setting.strip());
    if (!proxy.matches()) {
      // The setting is not printed, because it may contain a password.
      System.err.println("mvnw: ignoring a proxy that is not http://[USER:PASSWORD@]HOST[:PORT]");
      return;
    }
    int port = proxy.group("port") == null ? HTTP_PORT : Integer.parseInt(proxy.group("port"));
    ProxySelector.setDefault(
        ProxySelector.of(InetSocketAddress.createUnresolved(proxy.group("host"), port)));
    if (proxy.group("user") != null) {
      logInToProxy(decoded(proxy.group("user")), decoded(proxy.group("password")));
    }
  }

  private static void logInToProxy(String user, String password) {
    // By default, Java does not send a password to open a tunnel for https.
    System.setProperty("jdk.http.auth.tunneling.disabledSchemes", "");
    Authenticator.setDefault(
        new Authenticator() {
          @Override
          protected PasswordAuthentication getPasswordAuthentication() {
            return getRequestorType() == RequestorType.PROXY
                ? new PasswordAuthentication(user, password.toCharArray())
                : null;
          }
        });
  }

  /** Decodes percent signs. Unlike in a form, a plus sign stands for itself. */
  private static String decoded(String text) {
    return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
  }
}
