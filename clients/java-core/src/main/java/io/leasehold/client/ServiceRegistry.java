package io.leasehold.client;

import io.leasehold.client.internal.cluster.LockContext;
import java.time.Duration;
import java.util.function.Function;

/** Registers and discovers service instances under a common key prefix. */
public final class ServiceRegistry {
  private final Function<Bytes, LockContext> clusterOf;
  private final Bytes prefix;

  ServiceRegistry(Function<Bytes, LockContext> clusterOf, Bytes prefix) {
    this.clusterOf = clusterOf;
    this.prefix = prefix;
  }

  private Bytes prefixOf(String service) {
    if (service.isEmpty() || service.contains("/")) {
      throw new IllegalArgumentException("a service's name has no slash: \"" + service + "\"");
    }
    return prefix.plus(Bytes.of(service + "/"));
  }

  /**
   * Registers an instance until the result is closed. If this process dies, the registration
   * expires after the TTL. When the registration is lost, because the cluster could not be reached
   * or a client deleted it, the instance is registered again. Waits for the first registration.
   *
   * @param ttl rounded up to seconds, and raised to the cluster's minimum
   * @throws IllegalArgumentException if the service's name is empty or has a slash
   * @throws LeaseholdException if the first registration fails
   */
  public Registration register(ServiceInstance instance, Duration ttl) {
    Bytes key = prefixOf(instance.service()).plus(Bytes.of(instance.id()));
    return Registration.start(clusterOf.apply(key), key, Bytes.of(instance.value()), ttl);
  }

  /**
   * Registers an instance like {@link #register}, but returns at once: registration happens as soon
   * as the cluster can be reached. For services that start before the cluster does.
   *
   * @param ttl rounded up to seconds, and raised to the cluster's minimum
   * @throws IllegalArgumentException if the service's name is empty or has a slash
   */
  public Registration registerSoon(ServiceInstance instance, Duration ttl) {
    Bytes key = prefixOf(instance.service()).plus(Bytes.of(instance.id()));
    return Registration.startSoon(clusterOf.apply(key), key, Bytes.of(instance.value()), ttl);
  }

  /**
   * Reads the instances of a service, and watches for changes until the result is closed. Waits for
   * the first read.
   *
   * @throws IllegalArgumentException if the service's name is empty or has a slash
   * @throws LeaseholdException if they cannot be read
   */
  public ServiceView discover(String service, ServiceListener listener) {
    Bytes keys = prefixOf(service);
    return ServiceView.start(clusterOf.apply(keys).observableKeys(), service, keys, listener);
  }
}
