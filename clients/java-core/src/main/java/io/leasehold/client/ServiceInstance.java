package io.leasehold.client;

/**
 * Describes one registered instance of a service.
 *
 * @param service the service's name
 * @param id the ID that the instance chose
 * @param value data for callers, such as an address
 */
public record ServiceInstance(String service, String id, String value) {}
