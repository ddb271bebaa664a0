import type { Client } from "./index.js";

/**
 * Provides a cluster for tests. Uses the given endpoints, or else LEASE_TEST_ENDPOINTS. If neither is set, starts
 * leasehold-server from the PATH.
 */
export function startCluster(endpoints?: string): Promise<TestCluster>;

export interface TestCluster extends AsyncDisposable {
  readonly endpoints: string;
  /** Opens a new namespace, for one test. */
  sandbox(): Promise<Sandbox>;
  /** Closes all sandboxes, and stops the server if `startCluster` started one. */
  close(): Promise<void>;
}

export interface Sandbox extends AsyncDisposable {
  readonly client: Client;
  readonly namespace: string;
  /** The variables with which `connect()` reaches this namespace. */
  readonly env: { LEASE_CLIENT_ENDPOINTS: string; LEASE_CLIENT_NAMESPACE: string };
  /**
   * Makes the oldest holder of the named lock lose it. A holder in this process sees the loss before the call returns.
   */
  lose(name: string): Promise<void>;
  close(): Promise<void>;
}
