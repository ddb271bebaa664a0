package io.leasehold.client;

import java.util.List;

/** Receives the instances of a service that a {@link ServiceView} observes. */
@FunctionalInterface
public interface ServiceListener {
  /** Receives all instances, initially and whenever one is added, removed or changed. */
  void on(List<ServiceInstance> instances);
}
