/// <reference lib="esnext.disposable" />

/** Connects to a cluster, such as "n1:2379,n2:2379"; by default to LEASE_CLIENT_ENDPOINTS or LEASEHOLD_ENDPOINTS. */
export function connect(endpoints?: string | readonly string[], options?: Options): Promise<Client>;

/** Each text defaults to its variable, such as LEASE_CLIENT_USER. */
export interface Options {
  /** Names this process in `leasectl why`. */
  name?: string | undefined;
  /** Precedes all names. */
  namespace?: string | undefined;
  user?: string | undefined;
  password?: string | undefined;
  /** Paths of PEM files; each enables TLS. */
  cacert?: string | undefined;
  cert?: string | undefined;
  key?: string | undefined;
  /** Seconds after which a call without a wait fails with Unavailable; 10 by default. */
  timeout?: number | undefined;
  /** Whether to use the addresses that members advertise when no endpoint works; true by default. */
  discoverMembers?: boolean | undefined;
  /** Lets tests use SQLite, where only the hold is checked. Defaults to LEASE_CLIENT_ALLOW_UNFENCED_DATABASES. */
  allowUnfencedDatabases?: boolean | undefined;
}

export interface LeaseOptions {
  /** Seconds for which the lock or registration outlasts a dead process; 10 by default. */
  ttl?: number | undefined;
}

export interface HoldOptions extends LeaseOptions {
  /** Seconds after which the hold counts as lost. It is released when its work ends, or expires within a TTL. */
  maxHold?: number | undefined;
}

export interface LockOptions extends HoldOptions {
  /** Seconds after which the wait fails with NotAcquired. Without it, the wait goes on, also through outages. */
  wait?: number | undefined;
  /** Ends the wait. It has no effect on a held lock. */
  signal?: AbortSignal | undefined;
}

export interface PriorityOptions {
  /** A leader and candidates of lower priority give way to this one; 0 by default. */
  priority?: number | undefined;
  /** Seconds for which it waits before that; twice the TTL by default. */
  priorityAfter?: number | undefined;
}

export interface CampaignOptions extends LockOptions, PriorityOptions {}

export interface LeadOptions extends LeaseOptions, PriorityOptions {
  /** What observers see; by default the client's name, or "process PID on HOST". */
  value?: string | undefined;
}

export interface FenceOptions {
  /** Seconds after which the database ends an idle transaction; the TTL by default. */
  idle?: number | undefined;
}

export interface HandOverOptions {
  reason?: string | undefined;
  /** The waiter that is to be next: its name, its value, or its lease ID in hexadecimal. */
  to?: string | undefined;
  /** Seconds after which the holder's lease is no longer renewed, and expires with all its locks. */
  within?: number | undefined;
  /** The fencing token of the holder to ask; by default that of the current one. */
  token?: bigint | undefined;
}

export type Work<T> = (hold: Hold) => T | Promise<T>;

/** The last arguments of a call whose options may be left out. */
export type OptionsAndWork<O, Argument, T> =
  | [work: (argument: Argument) => T | PromiseLike<T>]
  | [options: O | undefined, work: (argument: Argument) => T | PromiseLike<T>];

/** Takes locks and registers instances. One client serves a whole process. */
export interface Client extends AsyncDisposable {
  /** Waits for a lock, and runs work under it as {@link Hold.run} does. */
  withLock<T>(name: string, work: Work<T>): Promise<T>;
  withLock<T>(name: string, options: LockOptions | undefined, work: Work<T>): Promise<T>;
  /**
   * Campaigns until it is closed, and runs the work whenever this candidate leads. A risk, a hand-over and the close
   * ask the work to stop. If the work ends unasked, the candidate warns, resigns, and backs off for 1 to 10 seconds.
   */
  lead(name: string, ...rest: OptionsAndWork<LeadOptions, Hold, unknown>): Leadership;
  /** Takes a lease, and renews it until it is released. The TTL is in seconds; 10 by default. */
  lease(ttl?: number): Promise<Lease>;
  /** Returns the value of a key, or null if the key does not exist. */
  get(key: string): Promise<string | null>;
  /** Follows the values of the keys that start with a prefix, by whole key. */
  view(prefix: string): Promise<View<ReadonlyMap<string, string>>>;
  /** Waits for a lock. It is fair, and not reentrant. */
  lock(name: string, options?: LockOptions): Promise<Hold>;
  /** Takes a lock if it is free. */
  tryLock(name: string, options?: HoldOptions): Promise<Hold | null>;
  /** Waits until no earlier writer holds or awaits a read-write lock. */
  readLock(name: string, options?: LockOptions): Promise<Hold>;
  /** Waits until no earlier reader or writer holds or awaits a read-write lock. */
  writeLock(name: string, options?: LockOptions): Promise<Hold>;
  /** Waits for one of a number of permits. All clients must give the same number. */
  semaphore(name: string, permits: number, options?: LockOptions): Promise<Hold>;
  /** Waits to become the leader of an election. Observers see the value. */
  campaign(name: string, value: string, options?: CampaignOptions): Promise<Hold>;
  /** Asks the holder of a lock or leadership to release it. Returns whether the holder can be told. */
  handOver(name: string, options?: HandOverOptions): Promise<boolean>;
  /** Returns who holds a lock. */
  holder(name: string): Promise<Holder | null>;
  /** Follows the leader of an election. */
  observe(name: string): Promise<View<Leader | null>>;
  /** Registers an instance of a service, with a value such as its address. */
  register(service: string, instance: string, value: string, options?: LeaseOptions): Promise<Registration>;
  /** Follows the values of a service's instances, by instance. */
  discover(service: string): Promise<View<ReadonlyMap<string, string>>>;
  /** Ends all locks, leases, registrations and views, and closes all leaderships. */
  close(): Promise<void>;
}

/** Awaiting it ends when it or its client is closed, and the work has ended. */
export interface Leadership extends PromiseLike<void>, AsyncDisposable {
  /** Whether the work runs, and has not been asked to stop. */
  readonly isLeader: boolean;
  /** Asks the work to stop, and resigns once it has ended. Waits for that, unless the work itself is the caller. */
  close(): Promise<void>;
}

/** A lease that belongs to no lock. */
export interface Lease extends AsyncDisposable {
  readonly id: bigint;
  /** The state by the clock. */
  readonly state: State;
  /** Aborts with LockLost when the lease is at risk, lost or released. */
  readonly signal: AbortSignal;
  /** Throws LockLost unless the lease is alive. */
  require(): void;
  /** Writes a key that ends with the lease. Retries through outages, and throws LockLost once the lease is lost. */
  put(key: string, value: string): Promise<void>;
  /** Runs work, and releases the lease when no other work uses it. Throws LockLost if it was lost before that. */
  run<T>(work: (lease: Lease) => T | Promise<T>): Promise<T>;
  /** Revokes the lease, which deletes its keys. */
  release(): Promise<void>;
}

/** A lock is at risk after two thirds of its TTL without a renewal. */
export type State = "alive" | "at_risk" | "lost";

/** A held lock, permit or leadership. */
export interface Hold extends AsyncDisposable {
  readonly name: string;
  /** The fencing token. Each later holder has a larger one. */
  readonly token: bigint;
  /** The state by the clock. */
  readonly state: State;
  /** Aborts with LockLost when the lock is at risk, lost or released, and when a leader is asked to hand over. */
  readonly signal: AbortSignal;
  /** Aborts with HandOver when the holder is asked to release. Finish the current step then, and release. */
  readonly handOver: AbortSignal;
  /** The name of the run within {@link runOnce}; otherwise null. */
  readonly runName: string | null;
  /** Returns the fencing token, or throws LockLost if the work must stop. Call it before each step. */
  require(): bigint;
  /** Runs work, and releases the lock when no other work uses it. Throws LockLost if it was lost before that. */
  run<T>(work: Work<T>): Promise<T>;
  /**
   * Writes a key that outlasts the lock if the cluster confirms the token, or throws LockLost. Retries through outages.
   * Refuses keys that start with the lock's name and a slash.
   */
  put(key: string, value: string): Promise<void>;
  /**
   * Begins a transaction, raises the fence, runs the work, and commits. Rolls back if the work throws, and with
   * LockLost if the lock was at risk meanwhile. Refuses an enclosing transaction.
   */
  transaction<Tx, T>(database: SqlAdapter<Tx>, ...rest: OptionsAndWork<FenceOptions, Tx, T>): Promise<T>;
  transaction<D extends SqlConnection, T>(
    database: D,
    ...rest: OptionsAndWork<FenceOptions, ConnectionOf<D>, T>
  ): Promise<T>;
  /** Keeps former holders out of a transaction that the caller manages, or throws LockLost. Call it first in each. */
  fence(connection: SqlConnection, options?: FenceOptions): Promise<Fence>;
  /** Runs work and records the run, or returns the record of an earlier run of this name. It does not release. */
  runOnce(run: string, work: Work<unknown>): Promise<RecordedRun | null>;
  release(): Promise<void>;
}

/** One connection of pg or mysql2. */
export interface SqlConnection {
  query(sql: string): unknown;
  promise?(): SqlConnection;
}

/** The connection that a transaction's work gets from a connection or pool. For mysql2, it has the promise API. */
export type ConnectionOf<D> = D extends { promise(): infer Promised }
  ? ConnectionOf<Promised>
  : D extends { getConnection(): Promise<infer Connection> }
    ? Connection
    : D extends { totalCount: number; connect(): Promise<infer Connection>; connect(callback: never): void }
      ? Connection
      : D;

/** Connects {@link Hold.transaction} to another database library. */
export interface SqlAdapter<Tx> {
  /** Runs the work in a new transaction. Commits when the work resolves, and rolls back when it rejects. */
  transaction(work: (tx: Tx) => Promise<unknown>): PromiseLike<unknown>;
  /** Runs one statement, and gives its rows, or the result of pg or mysql2 that contains them. */
  query(tx: Tx, sql: string): unknown;
}

export interface Fence extends AsyncDisposable {
  /** Restores the session's idle timeout on MariaDB and MySQL. Call it after the commit or rollback. */
  close(): Promise<void>;
}

export interface RecordedRun {
  readonly name: string;
  readonly time: Date;
  /** The name or process ID of its runner, and its host. */
  readonly by: string;
}

/** A named period, or one that divides a day, such as "15m", "6h" or "1h30m". */
export type Period = "minute" | "hour" | "day" | "week" | `${number}${string}`;

export interface ScheduleOptions {
  /** A scheduled local time, such as "23:30", or "Mon 03:00" for a week. By default midnight, and Monday. */
  from?: string | undefined;
  /** A time zone, such as "Europe/Berlin"; by default the system's. */
  zone?: string | undefined;
  /** The time at which the run starts; by default the present. */
  now?: Date | undefined;
}

/**
 * Names a run by its latest scheduled time, in UTC. Without `from` and `zone`, a day is named by the local date.
 * Call it before you wait for the lock.
 */
export function runName(period: Period, options?: ScheduleOptions): string;

/** Iteration yields the current value, and then each new one. */
export interface View<T> extends AsyncIterable<T>, AsyncDisposable {
  /** The last known value, which is stale while no member answers. */
  readonly current: T;
  close(): Promise<void>;
}

/** Keeps an instance registered until it is closed. */
export interface Registration extends AsyncDisposable {
  close(): Promise<void>;
}

export interface Holder {
  /** The name of its client. */
  readonly name: string;
  /** When it asked for the lock, by its own clock. */
  readonly since: Date | null;
  readonly token: bigint;
}

export interface Leader {
  readonly value: string;
  readonly token: bigint;
}

export class LeaseholdError extends Error {}
/** The lock is at risk or lost. Stop the work that it guards. */
export class LockLost extends LeaseholdError {}
/** The holder is asked to release the lock. It still holds it. */
export class HandOver extends LockLost {
  readonly reason: string;
  /** The user that asked, or its address. */
  readonly by: string;
  /** The deadline, in seconds from the request. */
  readonly within: number | null;
}
/** Other clients held the lock for the whole wait. */
export class NotAcquired extends LeaseholdError {}
/** No member answered in time. */
export class Unavailable extends LeaseholdError {}
/** The cluster rejected the request, and would do so again. */
export class Refused extends LeaseholdError {}
/** The transaction's snapshot is older than its fence. Roll it back, and repeat it. */
export class StaleSnapshot extends LeaseholdError {
  readonly code: "40001";
}
