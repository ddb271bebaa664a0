package io.leasehold.server.config;

import java.io.IOException;
import java.io.InputStream;
import java.util.Properties;

/** Holds this member's release version and the etcd API version that it matches. */
public final class Version {
  /**
   * The etcd version reported to clients. It is the release that tests compare answers with.
   * Clients act on it: kubeadm refuses an etcd below 3.5.24.
   */
  public static final String ETCD = "3.5.30";

  /** The version shared by all members of a cluster, in etcd's format. */
  public static final String ETCD_CLUSTER = "3.5.0";

  private static final String UNKNOWN = "of unknown version";

  private Version() {}

  /** Returns the version of Leasehold itself. */
  public static String leasehold() {
    Properties properties = new Properties();
    try (InputStream in =
        Version.class.getResourceAsStream("/io/leasehold/server/version.properties")) {
      if (in != null) {
        properties.load(in);
      }
    } catch (IOException e) {
      return UNKNOWN + ": " + e.getMessage();
    }
    return properties.getProperty("version", UNKNOWN);
  }
}
