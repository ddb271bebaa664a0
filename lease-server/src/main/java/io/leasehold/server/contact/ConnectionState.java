package io.leasehold.server.contact;

/**
 * Lists what a probe can find out about a lease holder's connection, such as closed, silent or
 * unreachable.
 */
public enum ConnectionState {
  /** The state is unknown, or the client has not been probed. */
  UNKNOWN,
  /** The client's process answers. */
  ANSWERS,
  /** The connection was closed: by the client, or with its process. */
  CLOSED,
  /** The client's host acknowledges packets, but its process does not respond. */
  SILENT,
  /** The client's host does not acknowledge packets. */
  UNREACHABLE,
  /** The connection cannot be probed, because the client sends JSON over HTTP. */
  UNOBSERVED
}
