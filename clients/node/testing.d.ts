import type { Client } from "./index.js";

/** Uses the given endpoints, or those in LEASE_TEST_ENDPOINTS. Without both, it starts leasehold-server from the PATH. */
export function startCluster(endpoints?: string): Promise<TestCluster>;

export interface TestCluster extends AsyncDisposable {
  readonly endpoints: string;
  /** Opens a new namespace, for one test. */
  sandbox(): Promise<Sandbox>;
  /** Closes all sandboxes, and ends a member that was started. */
  close(): Promise<void>;
}

export interface Sandbox extends AsyncDisposable {
  readonly client: Client;
  readonly namespace: string;
  /** The variables with which `connect()` reaches this namespace. */
  readonly env: { LEASE_CLIENT_ENDPOINTS: string; LEASE_CLIENT_NAMESPACE: string };
  /** Makes the oldest hold of a name lost. A holder in this process knows it when the call returns. */
  lose(name: string): Promise<void>;
  close(): Promise<void>;
}
