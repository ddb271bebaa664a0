package io.leasehold.server.process;

import io.leasehold.raft.Exceptions;
import io.leasehold.raft.directory.ClusterFile;
import io.leasehold.raft.directory.DataDirectory;
import io.leasehold.raft.directory.NativeLibraries;
import io.leasehold.raft.time.SystemWallClock;
import io.leasehold.server.auth.KeyFileException;
import io.leasehold.server.auth.Tokens;
import io.leasehold.server.config.AmbiguousValue;
import io.leasehold.server.config.HttpUrl;
import io.leasehold.server.config.ServerConfig;
import io.leasehold.server.wiring.RaftEngineStarter;
import io.leasehold.tls.TlsSettings;
import io.leasehold.tls.port.TlsPort;
import io.leasehold.tls.time.SystemInstantSource;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds what would stop a member with valid settings: files that it cannot use, and a data
 * directory that is not its own. Changes no data, so the member may be running. One line a finding.
 */
public final class StartCheck {
  private StartCheck() {}

  /** Checks the files that the settings name. Call before Netty is used, which this prepares. */
  public static List<String> files(ServerConfig config) {
    List<String> problems = new ArrayList<>();
    try {
      NativeLibraries.prepare(config.dataDirectory());
    } catch (IOException e) {
      problems.add(Exceptions.message(e));
    }
    ports(config).forEach(port -> problems.addAll(TlsPort.problems(port)));
    try {
      var unused = Tokens.of(config.auth().tokens(), new SystemWallClock());
    } catch (KeyFileException e) {
      problems.add("--auth-token: " + Exceptions.message(e));
    }
    Path audit = config.auth().auditLog();
    String problem = audit == null ? null : whyNotWritable(audit);
    if (problem != null) {
      problems.add(
          "--audit-log "
              + audit
              + ": "
              + problem
              + "; choose another file. Under systemd, it must be in the unit's state directory or ReadWritePaths");
    }
    return problems.stream().distinct().toList();
  }

  private static Stream<TlsSettings> ports(ServerConfig config) {
    return Stream.of(
            Stream.ofNullable(config.security().client()),
            Stream.ofNullable(config.security().metrics()),
            Stream.ofNullable(config.security().peer()))
        .flatMap(port -> port);
  }

  private static @Nullable String whyNotWritable(Path file) {
    if (Files.exists(file)) {
      return Files.isDirectory(file)
          ? "is a directory"
          : Files.isWritable(file) ? null : "is not writable";
    }
    Path parent = file.toAbsolutePath();
    while (parent != null && !Files.exists(parent)) {
      parent = parent.getParent();
    }
    return parent != null && Files.isDirectory(parent) && Files.isWritable(parent)
        ? null
        : "cannot be created in " + parent;
  }

  /** Checks that the data directory is usable, and belongs to this member and its cluster. */
  public static List<String> data(ServerConfig config) {
    List<String> misread =
        config.ambiguousValues().stream()
            .filter(StartCheck::wasReadOtherwise)
            .map(AmbiguousValue::refusal)
            .toList();
    if (!misread.isEmpty()) {
      return misread;
    }
    String etcd = EtcdMigration.objection(config);
    return Stream.ofNullable(etcd != null ? etcd : RaftEngineStarter.objection(config)).toList();
  }

  private static boolean wasReadOtherwise(AmbiguousValue value) {
    try {
      return switch (value.option()) {
        case NAME -> DataDirectory.memberNameIn(value.directory()).equals(value.otherReading());
        case INITIAL_CLUSTER_TOKEN ->
            ClusterFile.read(value.directory()).token().equals(value.otherReading());
        default -> true;
      };
    } catch (IOException e) {
      // Damaged data must not be passed over either.
      return true;
    }
  }

  /** Returns the certificates that have expired: a member starts with them, but cannot serve. */
  public static List<String> expiredCertificates(ServerConfig config) {
    return ports(config)
        .flatMap(port -> Stream.ofNullable(TlsPort.expiry(port, new SystemInstantSource())))
        .distinct()
        .toList();
  }

  /**
   * Returns the URLs on which a member cannot listen here and now. They need not be wrong: the
   * settings may be for another machine, or etcd may still have the ports.
   */
  public static List<String> addresses(ServerConfig config) {
    List<HttpUrl> urls = new ArrayList<>(config.clientPort().listenUrls());
    urls.add(config.cluster().listenPeer());
    if (!config.metricsPort().isOptional()) {
      urls.addAll(config.metricsPort().listenUrls());
    }
    List<String> problems = new ArrayList<>();
    for (HttpUrl url : urls) {
      // A member that has run may be using its ports itself.
      int port = config.data().hasRun() ? 0 : url.port();
      try (ServerSocket socket = new ServerSocket()) {
        socket.bind(new InetSocketAddress(url.host(), port));
      } catch (IOException e) {
        problems.add(
            "cannot currently listen on " + url + " on this machine: " + Exceptions.message(e));
      }
    }
    return problems;
  }
}
