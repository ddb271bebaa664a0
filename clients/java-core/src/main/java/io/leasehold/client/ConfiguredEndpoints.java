package io.leasehold.client;

import io.leasehold.net.Address;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Parses the endpoints of a client, and groups them by the key prefix of their cluster. Not
 * thread-safe.
 */
final class ConfiguredEndpoints {
  /** The members of each cluster, by its prefix. */
  private final Map<String, List<String>> addresses = new LinkedHashMap<>();

  private boolean needsTls;

  void add(List<String> endpoints) {
    for (String endpoint : endpoints) {
      // A prefix may contain spaces and quotes.
      for (String one :
          endpoint.contains("=") ? List.of(endpoint.split(",", -1)) : Address.split(endpoint)) {
        if (one.isBlank()) {
          continue;
        }
        int equals = one.lastIndexOf('=');
        String prefix = one.substring(0, Math.max(0, equals)).strip();
        addresses
            .computeIfAbsent(prefix, first -> new ArrayList<>())
            .add(address(one.substring(equals + 1).strip()));
      }
    }
  }

  private String address(String endpoint) {
    try {
      Address address = Address.parseEndpoint(endpoint);
      needsTls |= address.isTls();
      return address.hostAndPort();
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "the endpoint \""
              + endpoint
              + "\" "
              + e.getMessage()
              + "; write host:port, with or without http:// or https://");
    }
  }

  /**
   * Returns the prefixes of all clusters but the main one.
   *
   * @throws IllegalArgumentException if the main cluster has no endpoint
   */
  Set<String> furtherPrefixes() {
    Set<String> further = new LinkedHashSet<>(addresses.keySet());
    if (!further.remove("")) {
      String which = further.isEmpty() ? "" : " without a prefix";
      throw new IllegalArgumentException("a client needs at least one endpoint" + which);
    }
    return further;
  }

  List<String> of(String prefix) {
    return List.copyOf(addresses.getOrDefault(prefix, List.of()));
  }

  boolean needsTls() {
    return needsTls;
  }
}
