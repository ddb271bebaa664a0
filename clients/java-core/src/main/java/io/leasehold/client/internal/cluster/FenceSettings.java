package io.leasehold.client.internal.cluster;

import io.leasehold.client.internal.Namespace;

/**
 * Holds a client's settings for fenced SQL transactions.
 *
 * @param namespace is part of a lock's name in the table
 * @param allowsUnfenced whether transactions may run on H2 and SQLite, which have no fence
 */
public record FenceSettings(Namespace namespace, boolean allowsUnfenced) {}
