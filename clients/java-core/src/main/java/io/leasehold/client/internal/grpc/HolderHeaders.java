package io.leasehold.client.internal.grpc;

import io.grpc.Metadata;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Describes this process in the headers of lease grants, so that operators can identify the holder.
 * Servers other than Leasehold ignore the headers. Immutable.
 */
public final class HolderHeaders {
  private static final Metadata.Key<String> NAME =
      Metadata.Key.of("leasehold-name", Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<String> LABELS =
      Metadata.Key.of("leasehold-labels", Metadata.ASCII_STRING_MARSHALLER);

  /** The file with the host name on Linux. A lookup by address may take seconds. */
  private static final Path HOST_FILE = Path.of("/etc/hostname");

  /** Describes no process, for a lease that another one will hold. */
  public static final HolderHeaders NONE = new HolderHeaders("", "");

  private final String name;
  private final String labels;

  private HolderHeaders(String name, String labels) {
    this.name = name;
    this.labels = labels;
  }

  /**
   * Returns the headers of a client.
   *
   * @param name the client's name; may be empty
   * @param environment variables of this process
   */
  public static HolderHeaders of(String name, Map<String, String> environment) {
    Map<String, String> labels = new TreeMap<>();
    labels.put("process", Long.toString(ProcessHandle.current().pid()));
    String host = host(environment);
    if (!host.isBlank()) {
      labels.put("host", host);
    }
    String service = environment.getOrDefault("OTEL_SERVICE_NAME", "");
    if (!service.isBlank()) {
      labels.put("service", service);
    }
    return new HolderHeaders(
        encoded(name),
        labels.entrySet().stream()
            .map(label -> encoded(label.getKey()) + "=" + encoded(label.getValue()))
            .collect(Collectors.joining(",")));
  }

  /** Adds the label with which a lease is granted even at the cluster's memory limit for leases. */
  HolderHeaders withReserve() {
    return new HolderHeaders(name, "reserve=true," + labels);
  }

  /** Returns the name of this machine; empty if it is unknown. */
  public static String host(Map<String, String> environment) {
    String host =
        environment.getOrDefault("HOSTNAME", environment.getOrDefault("COMPUTERNAME", ""));
    if (!host.isBlank()) {
      return host;
    }
    try {
      return Files.readString(HOST_FILE).strip();
    } catch (IOException e) {
      return "";
    }
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  Metadata metadata() {
    Metadata headers = new Metadata();
    if (!name.isEmpty()) {
      headers.put(NAME, name);
    }
    if (!labels.isEmpty()) {
      headers.put(LABELS, labels);
    }
    return headers;
  }
}
