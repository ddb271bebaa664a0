package io.leasehold.core.command;

/**
 * Lists the alarms that a member can raise, as in etcd. An alarm applies to the whole cluster until
 * it is disarmed.
 */
public enum Alarm {
  /** The storage quota is exhausted: requests that add data are rejected. */
  NO_SPACE,
  /** Members' states differ: no request is served until an operator intervenes. */
  CORRUPT
}
