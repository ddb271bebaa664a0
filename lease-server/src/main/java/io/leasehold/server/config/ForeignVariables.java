package io.leasehold.server.config;

import java.util.Set;
import java.util.regex.Pattern;

/**
 * Recognises environment variables that share the prefix of a member's settings but belong to other
 * programs. Any other name is a mistyped setting.
 */
final class ForeignVariables {
  /**
   * Variables of {@code leasectl lock}, and of this project's scripts, compose files and examples.
   */
  private static final Set<String> TOOLS =
      Set.of(
          "ETCD_LOCK_KEY",
          "ETCD_LOCK_REV",
          "LEASEHOLD_BIND",
          "LEASEHOLD_BUILD_IMAGE",
          "LEASEHOLD_ENDPOINTS",
          "LEASEHOLD_EXAMPLES_IMAGE",
          "LEASEHOLD_GRAFANA_IMAGE",
          "LEASEHOLD_IMAGE",
          "LEASEHOLD_INITIALIZED",
          "LEASEHOLD_JAVA_OPTS",
          "LEASEHOLD_MAVEN_ARGS",
          "LEASEHOLD_NETWORK",
          "LEASEHOLD_PROMETHEUS_IMAGE",
          "LEASEHOLD_RUNTIME_IMAGE",
          "LEASEHOLD_SECURED_CLUSTER_TOKEN");

  /** Variables that Kubernetes injects into each container for a service. */
  private static final Pattern SERVICE =
      Pattern.compile(
          "\\w+_(SERVICE_HOST|SERVICE_PORT(_\\w+)?"
              + "|PORT_\\d+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?)");

  private static final Pattern SERVICE_PORT = Pattern.compile("\\w+_PORT");
  private static final Pattern SERVICE_URL = Pattern.compile("(tcp|udp|sctp)://.*");

  private ForeignVariables() {}

  static boolean contains(String name, String value) {
    return TOOLS.contains(name) || isOfService(name, value);
  }

  private static boolean isOfService(String name, String value) {
    return SERVICE.matcher(name).matches()
        || (SERVICE_PORT.matcher(name).matches() && SERVICE_URL.matcher(value).matches());
  }
}
