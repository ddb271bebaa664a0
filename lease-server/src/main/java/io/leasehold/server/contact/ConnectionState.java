package io.leasehold.server.contact;

/** Lists the observed states of a client's connection. */
public enum ConnectionState {
  /** The state is unknown, or the client has not been probed. */
  UNKNOWN,
  /** The client's process answers. */
  ANSWERS,
  /** The connection was closed: by the client, or with its process. */
  CLOSED,
  /** The client's host acknowledges packets, but its process does not respond. */
  SILENT,
  /** Nothing confirms what the client is sent. */
  UNREACHABLE
}
