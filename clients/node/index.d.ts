/// <reference lib="esnext.disposable" />

/**
 * Connects to a cluster, such as "n1:2379,n2:2379". The endpoints default to the environment variable
 * LEASE_CLIENT_ENDPOINTS, or else LEASEHOLD_ENDPOINTS. All durations in this API are in seconds, not milliseconds.
 */
export function connect(endpoints?: string | readonly string[], options?: Options): Promise<Client>;

/**
 * Configures a client. Each string option defaults to an environment variable: `user` to LEASE_CLIENT_USER, and so on.
 */
export interface Options {
  /** Names this process in `leasectl why`. */
  name?: string | undefined;
  /** A prefix for all keys and names, such as "team-a/". It must not contain control characters. */
  namespace?: string | undefined;
  user?: string | undefined;
  /** A function is called for each login, so the password can change while the client runs. */
  password?: string | (() => string | Promise<string>) | undefined;
  /** The path of a UTF-8 file with the password, which is read for each login. One line break at its end is removed. */
  passwordFile?: string | undefined;
  /** The path of the CA's PEM file. `cert` and `key` are paths too, and setting any of the three enables TLS. */
  cacert?: string | undefined;
  cert?: string | undefined;
  key?: string | undefined;
  /**
   * The request timeout in seconds, after which a call fails with Unavailable; 10 by default. It does not limit the
   * wait for a lock.
   */
  timeout?: number | undefined;
  /** Whether to use the addresses that members advertise when no endpoint works; true by default. */
  discoverMembers?: boolean | undefined;
  /** Whether a client that takes many locks sends its lock requests to the leader; true by default. */
  preferLeader?: boolean | undefined;
  /**
   * Lets tests run transactions on SQLite, which cannot stop a former holder. Defaults to
   * LEASE_CLIENT_ALLOW_UNFENCED_DATABASES.
   */
  allowUnfencedDatabases?: boolean | undefined;
  /** Receives an event for metrics when a hold ends or a wait for a lock fails. Its errors only cause a warning. */
  onLock?: ((event: LockEvent) => unknown) | undefined;
}

/** Describes a hold that has ended, or a wait that has failed. */
export interface LockEvent {
  readonly name: string;
  /** The seconds that the call has waited. */
  readonly waited: number;
  /** The seconds until the lock was released or lost; null if the wait has failed. */
  readonly held: number | null;
  /** The outcome of a hold is "lost" if the lock was at risk or lost at any time, and otherwise "released". */
  readonly outcome: "released" | "lost" | "not_acquired" | "unavailable" | "refused" | "cancelled";
}

export interface LeaseOptions {
  /**
   * How many seconds the lock or registration outlives a process that dies; 10 by default. The TTL does not limit your
   * work, because the client keeps renewing the lease. To limit how long a lock is held, use `maxHold`.
   *
   * A multiple of 1,000 looks like milliseconds, and is refused without a unit.
   */
  ttl?: Duration | undefined;
}

export interface PutOptions {
  /**
   * After how many seconds the key expires, unless it is written again. Nothing renews the key, and it outlasts this
   * client. Without a TTL, the key stays until it is deleted, even if it had a TTL before.
   *
   * A multiple of 1,000 looks like milliseconds, and is refused without a unit.
   */
  ttl?: Duration | undefined;
}

export interface HoldOptions extends LeaseOptions {
  /**
   * The longest time to hold the lock, in seconds. The hold then counts as lost, and its signal aborts. The lock is
   * released when the work ends, or expires within one TTL if the work hangs.
   */
  maxHold?: number | undefined;
  /**
   * Whether the lock guards data in a database; true by default. The work of {@link Hold.transaction} can neither take
   * such a lock nor call its {@link Hold.runOnce}. Pass false if the lock guards something else, such as a file.
   * Permits and elections can be taken there without this option.
   */
  guardsDatabase?: boolean | undefined;
}

export interface LockOptions extends HoldOptions {
  /**
   * The longest wait in seconds, after which the call fails with NotAcquired. By default, the call waits indefinitely,
   * even through outages.
   */
  wait?: number | undefined;
  /** Cancels the wait. It has no effect once the lock is held. */
  signal?: AbortSignal | undefined;
}

export interface PriorityOptions {
  /** Lets this candidate overtake candidates of lower priority, and ask such a leader to hand over; 0 by default. */
  priority?: number | undefined;
  /** How many seconds the candidate waits before its priority takes effect; twice the TTL by default. */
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

/** A number of seconds, or a string with a unit, such as "500ms", "30s", "20m", "8h" or "7d". */
export type Duration = number | `${number}${"ms" | "s" | "m" | "h" | "d"}`;

export interface RunOptions {
  /**
   * How long the run stays on record. By default, a name of your own stays for ever, and a name from {@link runName}
   * stays for the next 64 runs of its schedule.
   */
  keep?: Duration | undefined;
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

export interface CloseOptions {
  /**
   * The longest wait for running work, in seconds. The call then resolves without resigning or releasing under that
   * work, and the process can exit.
   */
  timeout?: number | undefined;
}

export type Work<T> = (hold: Hold) => T | Promise<T>;

/** The last arguments of a call whose options may be left out. */
export type OptionsAndWork<O, Argument, T> =
  | [work: (argument: Argument) => T | PromiseLike<T>]
  | [options: O | undefined, work: (argument: Argument) => T | PromiseLike<T>];

/** Takes locks and registers instances. One client serves a whole process. */
export interface Client extends AsyncDisposable {
  /**
   * Waits for a lock, runs the work, and releases the lock. The lock is fair and not reentrant. The work must stop when
   * {@link Hold.signal} aborts: pass the signal on, or call {@link Hold.require} before each step.
   *
   * Rejects with NotAcquired if the lock is still taken after `wait` seconds, and with LockLost if the lock was at
   * risk during the work. Rejects with a TypeError inside {@link Hold.transaction}, and if the work returns a
   * generator or an observable, which would run after the release. The promises in a returned array are awaited.
   */
  withLock<T>(name: string, work: Work<T>): Promise<T>;
  withLock<T>(name: string, options: LockOptions | undefined, work: Work<T>): Promise<T>;
  /**
   * Waits for several locks, runs the work, and releases them. All clients take the locks in the same order, so two
   * such calls cannot deadlock. The work must stop when any lock is at risk.
   *
   * `wait` limits the whole call, and a call that fails releases the locks that it has taken.
   */
  withLocks<T>(
    names: readonly string[] | ReadonlySet<string>,
    ...rest: OptionsAndWork<LockOptions, Holds, T>
  ): Promise<T>;
  /**
   * Runs the work whenever this process leads the election, until the result is closed. Returns at once.
   *
   * {@link Hold.signal} aborts when the leadership is at risk, a hand-over is requested, or the result is closed. If
   * the work ends by itself, the candidate logs a warning, resigns, and campaigns again after 1 to 10 seconds.
   */
  lead(name: string, ...rest: OptionsAndWork<LeadOptions, Hold, unknown>): Leadership;
  /** Takes a lease, and renews it until it is released. See {@link LeaseOptions.ttl}. */
  lease(ttl?: Duration): Promise<Lease>;
  /** Returns the value of a key, or null if the key does not exist. */
  get(key: string): Promise<string | null>;
  /** Returns a key with its value and revision, for a conditional write; or null if the key does not exist. */
  getEntry(key: string): Promise<Entry | null>;
  /** Reads the keys that start with a prefix once. The result maps each full key to its value, in key order. */
  getPrefix(prefix: string): Promise<Map<string, string>>;
  /**
   * Writes a key that stays until it is deleted, or until its TTL has passed. No lock protects this write, unlike
   * {@link Hold.put}. Rejects with OutcomeUnknown if the write was sent but not confirmed. After Unavailable, it has
   * had no effect. Refuses a key that this client keeps, as all puts do.
   */
  put(key: string, value: string, options?: PutOptions): Promise<void>;
  /** Writes a key unless it exists, and returns whether it has written. The errors are those of {@link Client.put}. */
  putIfMissing(key: string, value: string, options?: PutOptions): Promise<boolean>;
  /**
   * Writes a key unless it was written or deleted since the entry was read, and returns whether it has written. The
   * errors are those of {@link Client.put}.
   */
  putIfUnchanged(entry: Entry, value: string, options?: PutOptions): Promise<boolean>;
  /** Deletes a key, and returns whether it existed. The errors are those of {@link Client.put}. */
  delete(key: string): Promise<boolean>;
  /**
   * Deletes a key unless it was written or deleted since the entry was read, and returns whether it has deleted. The
   * errors are those of {@link Client.put}.
   */
  deleteIfUnchanged(entry: Entry): Promise<boolean>;
  /**
   * Writes a key, and keeps it until the result is closed. If this process dies, the key expires after the TTL. If the
   * key is deleted or expires during an outage, the client writes it again. A key that this client already keeps is
   * refused: change its value with {@link Registration.update}.
   */
  keepKey(key: string, value: string, options?: LeaseOptions): Promise<Registration>;
  /** Watches the keys that start with a prefix. The view maps each full key to its value. */
  view(prefix: string): Promise<View<ReadonlyMap<string, string>>>;
  /**
   * Waits for a lock, which stays held until you release it. The lock is fair and not reentrant. Prefer
   * {@link Client.withLock}, which releases the lock for you.
   */
  lock(name: string, options?: LockOptions): Promise<Hold>;
  /** Acquires a lock if it is free now, or returns null. Use {@link Hold.run} to do the work and release the lock. */
  tryLock(name: string, options?: HoldOptions): Promise<Hold | null>;
  /**
   * Acquires a read-write lock for reading, shared with other readers. Waits for earlier locks of other kinds.
   * Within work that holds the same read lock, rejects with NotAcquired instead of waiting.
   */
  readLock(name: string, options?: LockOptions): Promise<Hold>;
  /** Acquires a read-write lock for writing. Waits for all earlier holders and waiters of this name. */
  writeLock(name: string, options?: LockOptions): Promise<Hold>;
  /** Waits for one permit of a semaphore. All clients must pass the same total number of `permits`. */
  semaphore(name: string, permits: number, options?: LockOptions): Promise<Hold>;
  /**
   * Waits to become the leader of an election once. Observers see the value. Prefer {@link Client.lead}, which
   * campaigns again after a loss.
   */
  campaign(name: string, value: string, options?: CampaignOptions): Promise<Hold>;
  /**
   * Asks a lock's holder or an election's leader to release it, without waiting for the release. Returns false if the
   * holder's client cannot receive such requests, as with etcd's clients.
   */
  handOver(name: string, options?: HandOverOptions): Promise<boolean>;
  /** Returns the oldest holder of a name under any kind of lock, or null if the name is free. */
  holder(name: string): Promise<Holder | null>;
  /** Returns the locks and elections whose names start with a prefix, with their queues. They are sorted by name. */
  heldLocks(prefix?: string): Promise<HeldLock[]>;
  /**
   * Takes a lock from its oldest holder and passes it to the next waiter. Returns whether there was a holder. The
   * holder's writes in flight are not cancelled: only the fencing token protects against them. To let the holder finish
   * its current step first, use {@link Client.handOver}. Rejects with Refused if the oldest key may be one of your own.
   */
  breakLock(name: string): Promise<boolean>;
  /** Watches the leader of an election without campaigning. The view's value is null while there is no leader. */
  observe(name: string): Promise<View<Leader | null>>;
  /** Registers an instance of a service, with a value such as its address. */
  register(service: string, instance: string, value: string, options?: LeaseOptions): Promise<Registration>;
  /** Reads the instances of a service once. The result maps each instance's name to its value. */
  instances(service: string): Promise<Map<string, string>>;
  /** Watches the instances of a service. The view maps each instance's name to its value. */
  discover(service: string): Promise<View<ReadonlyMap<string, string>>>;
  /**
   * Asks all work to stop, and ends all locks, leases, leaderships, registrations and views.
   *
   * Waits for the work of `lead`, and up to a second for other work. Work that still runs then keeps its lock until it
   * ends, for up to 60 seconds. A hold that you manage yourself outside such work is released at once, even if your
   * code still uses it. In a signal handler, stop that code before you close the client.
   */
  close(options?: CloseOptions): Promise<void>;
  /** Lets `close` serve as a callback, such as a signal handler. A number is refused as its first argument. */
  close(): Promise<void>;
}

/**
 * Controls the campaign that {@link Client.lead} started. Await it to wait until the leadership or its client is closed
 * and the work has ended, or until a close has timed out.
 */
export interface Leadership extends PromiseLike<void>, AsyncDisposable {
  /** Whether the work runs, and has not been asked to stop. After false, a run in progress is not recorded. */
  readonly isLeader: boolean;
  /** Asks the work to stop, and resigns once it has ended. Waits for that, unless the work itself is the caller. */
  close(options?: CloseOptions): Promise<void>;
  /** Lets `close` serve as a callback, such as a signal handler. A number is refused as its first argument. */
  close(): Promise<void>;
}

/** A lease for your own keys. The client renews it until you release it. */
export interface Lease extends AsyncDisposable {
  readonly id: bigint;
  /** The current state, computed from the local clock without a request. It is "lost" once the client is closed. */
  readonly state: State;
  /** Aborts with LockLost when the lease is at risk, lost or released. */
  readonly signal: AbortSignal;
  /** Throws LockLost unless the lease is alive. */
  require(): void;
  /** Writes a key that ends with the lease. Retries through outages, and throws LockLost once the lease is lost. */
  put(key: string, value: string): Promise<void>;
  /**
   * Runs the work and then releases the lease, unless another `run` or `await using` block still uses it. Throws
   * LockLost if the lease was at risk during the work.
   */
  run<T>(work: (lease: Lease) => T | Promise<T>): Promise<T>;
  /** Revokes the lease, which deletes its keys. */
  release(): Promise<void>;
}

/**
 * A lease or lock is "at_risk" when no renewal has succeeded for two thirds of its TTL: about 20 seconds, with a TTL of
 * 30. Stop the work then. The state "lost" is final.
 */
export type State = "alive" | "at_risk" | "lost";

/** A held lock, permit or leadership. */
export interface Hold extends AsyncDisposable {
  readonly name: string;
  /** The fencing token. Each later holder has a larger one. */
  readonly token: bigint;
  /** The current state by the local clock. Once the client is closed, it is "lost", except for the hold of `lead`. */
  readonly state: State;
  /**
   * Aborts with LockLost when the lock is at risk, lost or released, when a leader is asked to hand over, at a close,
   * and when the work within which the lock was taken must stop.
   *
   * A child process that is aborted through this signal may still be running when its promise rejects. Wait for the
   * child's "exit" event before your work returns, or the child can overlap with the next holder.
   */
  readonly signal: AbortSignal;
  /** Aborts with HandOver when the holder is asked to release. Finish the current step then, and release. */
  readonly handOver: AbortSignal;
  /** The name of the run within {@link runOnce}; otherwise null. */
  readonly runName: string | null;
  /**
   * Returns the fencing token, or throws LockLost if the work must stop. Call it before each step. After a risk, it
   * keeps failing for the rest of the work, even if the lock recovers.
   */
  require(): bigint;
  /**
   * Runs the work and then releases the lock, unless another `run` or `await using` block still uses it. Throws
   * LockLost if the lock was at risk during the work.
   */
  run<T>(work: Work<T>): Promise<T>;
  /**
   * Writes a key, such as a checkpoint, only if the cluster confirms that the lock is still held. Otherwise throws
   * LockLost. The key remains after the release. The call retries through outages, and rejects keys that start with the
   * lock's name and a slash, and the keys of its runs.
   */
  put(key: string, value: string): Promise<void>;
  /**
   * Runs the work in a database transaction that is protected from former holders of the lock, and commits. Rolls back
   * if the work throws. If the lock was at risk in the meantime, rolls back and throws LockLost. Cannot be called
   * within another transaction. Take all locks before it: see {@link HoldOptions.guardsDatabase}.
   */
  transaction<Tx, T>(database: SqlAdapter<Tx>, ...rest: OptionsAndWork<FenceOptions, Tx, T>): Promise<T>;
  transaction<D extends SqlConnection, T>(
    database: D,
    ...rest: OptionsAndWork<FenceOptions, ConnectionOf<D>, T>
  ): Promise<T>;
  /**
   * Protects a transaction that you manage yourself from former holders of the lock. Call it first in each transaction.
   * Throws LockLost if the lock is at risk or lost. Prefer {@link Hold.transaction}, which also checks the lock before
   * the commit. With mysql2, begin the transaction with `SET autocommit = 0`; a plain `BEGIN` is refused.
   */
  fence(connection: SqlConnection, options?: FenceOptions): Promise<Fence>;
  /**
   * Runs a job unless the named run is already recorded as done, and records the run when the job succeeds. Returns
   * null if the job ran, or the earlier run's record if it was skipped. Does not release the lock. If the lock was
   * at risk, or a stop can have reached the job, throws LockLost and records nothing.
   *
   * If the process dies after the job's last step but before the run is recorded, the job can run again. Begin a
   * transaction inside the job: within the work of {@link Hold.transaction}, this call is refused.
   */
  runOnce(run: string, ...rest: OptionsAndWork<RunOptions, Hold, unknown>): Promise<RecordedRun | null>;
  release(): Promise<void>;
}

/** The locks of {@link Client.withLocks}. Iteration yields the holds in the order in which they were taken. */
export interface Holds extends Iterable<Hold> {
  /** Returns the hold of one lock. Throws a RangeError for a name that the call did not take. */
  get(name: string): Hold;
  /** The state of the least safe lock. */
  readonly state: State;
  /** Aborts with LockLost when the work must stop, because of any of the locks. See {@link Hold.signal}. */
  readonly signal: AbortSignal;
  /** Throws LockLost if the work must stop, because of any of the locks. Call it before each step. */
  require(): void;
  /** Runs the work as {@link Hold.transaction} does, in one transaction that raises the fences of all locks. */
  transaction: Hold["transaction"];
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

/**
 * Connects {@link Hold.transaction} to another database library. The work gets a proxy of `tx`, which rejects new calls
 * once the work or its transaction has ended, or the lock was at risk. A query that was built earlier escapes this.
 * A pool of pg needs an error listener on each connection.
 */
export interface SqlAdapter<Tx> {
  /**
   * Runs the work in a new transaction. Commits when the work resolves, and rolls back when it rejects. It must not
   * write after the work: on MariaDB and MySQL, the client may have committed by then.
   */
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
  /** The client name or process ID, and the host, that ran the job. */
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
 * Call it before you wait for the lock, in the process that calls {@link Hold.runOnce}: only then are old runs pruned.
 */
export function runName(period: Period, options?: ScheduleOptions): string;

/** Keeps a local copy of watched data. `for await` yields the current value, and then each new value. */
export interface View<T> extends AsyncIterable<T>, AsyncDisposable {
  /** The last known value, which is stale while no member answers. It is shared and read-only, and never changes. */
  readonly current: T;
  close(): Promise<void>;
}

/** Keeps an instance registered, or a key written, until it is closed. */
export interface Registration extends AsyncDisposable {
  /**
   * Changes the value under the same lease. After OutcomeUnknown, the client still writes the value once it can. If
   * another client has overwritten the key, the call resolves, and the value is written when the key is free again.
   */
  update(value: string): Promise<void>;
  close(): Promise<void>;
}

/** A key as it was read. */
export interface Entry {
  readonly key: string;
  readonly value: string;
  /** The revision of the key's last write. */
  readonly revision: bigint;
}

/** The queue of a lock or election. Each list is in queue order. */
export interface HeldLock {
  readonly name: string;
  /** The holder, or the readers that hold the lock together. It is empty if permits are first in the queue. */
  readonly holders: readonly Holder[];
  readonly waiters: readonly Holder[];
  /** The permits at the head of the queue. The cluster does not know the semaphore's size N: the first N are held. */
  readonly permits: readonly Holder[];
}

export interface Holder {
  /** The name of its client. */
  readonly name: string;
  /** When the holder requested the lock, by the holder's clock. */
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
  /** The requesting user, or the client's address if there is no user. */
  readonly by: string;
  /** The deadline, in seconds from the request. */
  readonly within: number | null;
}
/** Other clients held the lock for the whole wait. */
export class NotAcquired extends LeaseholdError {}
/** No member answered in time. */
export class Unavailable extends LeaseholdError {}
/** A write may have taken effect, or may still do so. Read the key before you repeat the write. */
export class OutcomeUnknown extends LeaseholdError {}
/** The cluster rejected the request, and would do so again. */
export class Refused extends LeaseholdError {}
/** The transaction's snapshot may miss writes of an earlier fenced transaction. Roll back and retry. */
export class StaleSnapshot extends LeaseholdError {
  readonly code: "40001";
}
