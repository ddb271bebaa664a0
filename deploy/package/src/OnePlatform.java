import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Removes the native code of all other platforms from an installation's jars. Run from source.
 *
 * <p>The libraries of RocksDB and Netty move to the directory {@code native}, so that no start has
 * to unpack them. Arguments: the installation, and the architecture of a Linux with glibc.
 */
public final class OnePlatform {
  private static final String NATIVE_CODE = ".*\\.(so|jnilib|dll|a)";

  /** How each library names an architecture. */
  private record Names(String uname, String rocksdb, String netty, String jna) {}

  private OnePlatform() {}

  public static void main(String[] args) throws IOException {
    Names names =
        switch (args[1]) {
          case "amd64", "x86_64" -> new Names("x86_64", "linux64", "x86_64", "x86-64");
          case "arm64", "aarch64" -> new Names("aarch64", "linux-aarch64", "aarch_64", "aarch64");
          default -> throw new IllegalArgumentException("no native libraries for " + args[1]);
        };
    Path lib = Path.of(args[0], "lib");
    Path unpacked = Files.createDirectory(Path.of(args[0], "native"));
    String netty = "/META-INF/native/libio_grpc_netty_shaded_netty_";
    try (FileSystem rocksdb = open(lib, "rocksdbjni-");
        FileSystem grpc = open(lib, "grpc-netty-shaded-");
        FileSystem jna = open(lib, "jna-")) {
      for (Path library :
          List.of(
              rocksdb.getPath("/librocksdbjni-" + names.rocksdb + ".so"),
              grpc.getPath(netty + "transport_native_epoll_" + names.netty + ".so"),
              grpc.getPath(netty + "tcnative_linux_" + names.netty + ".so"))) {
        Files.copy(library, unpacked.resolve(library.getFileName().toString()));
      }
      for (FileSystem jar : List.of(rocksdb, grpc, jna)) {
        for (Path file : list(jar.getPath("/"), NATIVE_CODE)) {
          if (!file.startsWith("/com/sun/jna/linux-" + names.jna)) {
            Files.delete(file);
          }
        }
      }
    }
    // deploy/scripts/home.sh compares this with uname.
    Files.writeString(unpacked.resolve("platform"), "Linux " + names.uname + "\n");
  }

  private static FileSystem open(Path lib, String prefix) throws IOException {
    return FileSystems.newFileSystem(list(lib, prefix + ".*\\.jar").get(0));
  }

  private static List<Path> list(Path directory, String pattern) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(file -> String.valueOf(file.getFileName()).matches(pattern)).toList();
    }
  }
}
