// Waits for a lock, and holds it.
"use strict";
const { checkName, checkOptions, optionsAndWork, refuseOptions, refuseSurplus } = require("./arguments.js");
const { SILENCE_SECONDS } = require("./attempts.js");
const { executorOf } = require("./drivers.js");
const { wholeSeconds } = require("./durations.js");
const { HandOver, LockLost, NotAcquired, Refused, warn } = require("./errors.js");
const { Fence } = require("./fence.js");
const { Guard } = require("./guard.js");
const { isBehindOtherKind } = require("./held-locks.js");
const { Writer } = require("./keys.js");
const { CLOSED, RELEASED } = require("./leases.js");
const { Meter } = require("./metrics.js");
const { Entry } = require("./queue.js");
const { NamedRun, runsOf } = require("./runs.js");
const { enterBlock, isInTransaction, openBlocks, openScopes } = require("./scopes.js");
const { clock, timeout } = require("./time.js");
const { Transaction } = require("./transaction.js");

/** @typedef {import("../index.js").Hold} Api */

// Even a shorter wait allows this long for the first answer to its acquire.
const ANSWER_SECONDS_MIN = 1;

// In a burst of acquires, each adds this to the time that a first answer may take.
const BURST_SECONDS_EACH = 0.01;

// A put compares at most this many other locks of its group, since members allow 128 comparisons by default.
const COMPARED_LOCKS_MAX = 100;

/** @implements {Api} */
class Hold {
  /** @type {Set<string>} */
  #runs = new Set();
  #queues;
  #request;
  /** @type {Entry} */
  #entry;
  /** @type {Writer | undefined} */
  #writer;
  /** @type {Meter | undefined} set while the lock is held */
  #meter;
  #risksBeforeHold = 0;
  /** @type {Entry | undefined} the entry for which the queue was read */
  #checkedEntry;
  /** The `await using` blocks of read locks and permits within which it was taken. */
  #blocks = openBlocks();
  /** Whether the lock guards data in a database, so that its runs must enclose their transactions. */
  guardsDatabase = true;
  /** Notifies the group of locks that it belongs to. */
  onRisk = () => {};
  /** @type {() => Hold[]} the locks that must all be held for a put */
  group = () => [];

  /**
   * @param {import("./queue.js").Queues} queues
   * @param {string} name
   * @param {import("./queue.js").Request} request
   * @param {() => void} ended runs after the release
   */
  constructor(queues, name, request, ended = () => {}) {
    this.name = name;
    this.#queues = queues;
    this.#request = request;
    const lock = { ...request, cluster: queues.cluster.members.incarnation };
    this.guard = new Guard({
      title: () => `lock ${name}`,
      locks: () => [lock],
      lease: () => this.#entry.lease,
      leave: () => {
        // Work that never yields may end before a timer notices a loss.
        this.#observeState();
        return this.#entry.leave().finally(ended);
      },
      changed: () => {
        this.#observeState();
        this.#announceHandOver();
      },
    });
    this.#entry = this.#newEntry();
  }

  #newEntry() {
    // A nested reader must not wait: a waiter ahead of it would wait for the enclosing work.
    const request = this.#isWithinOwn("READ") ? { ...this.#request, wait_millis: 0 } : this.#request;
    return new Entry(this.#queues, this.name, request);
  }

  /** @param {"READ" | "PERMIT"} mode */
  #isWithinOwn(mode) {
    return this.#request.mode === mode && this.#heldByEnclosingWork().some((it) => it.mode === mode);
  }

  /**
   * Refuses a permit within a permit if another kind of lock waits between the two. It may wait for other permits.
   * @param {Entry} entry a waiter
   */
  async #refuseBlockedPermit(entry) {
    if (entry === this.#checkedEntry || !this.#isWithinOwn("PERMIT")) return;
    this.#checkedEntry = entry;
    const isBlocked = await isBehindOtherKind(this.#queues.cluster, this.#request.name, entry.token).catch((error) => {
      // The next renewal wakes the wait, which repeats the read.
      if (!(error instanceof Refused)) this.#checkedEntry = undefined;
    });
    if (!isBlocked || !this.#isWithinOwn("PERMIT")) return;
    entry.refusal ??= this.#blockedByOwn("a permit of");
    entry.lease.changed.notify();
  }

  /** @param {string} kind */
  #blockedByOwn(kind) {
    return new NotAcquired(
      `${kind} ${this.name} would wait for itself: this work already holds one, and another kind of lock ` +
        "waits in between. Use the hold that the work has",
    );
  }

  /** Returns the locks of this name. Work that is not awaited inherits its scopes, so only open ones count. */
  #heldByEnclosingWork() {
    const held = [...this.guard.enclosing, ...this.#blocks].flatMap(({ guard, isOpen }) =>
      isOpen && guard && !guard.isReleased ? guard.locks : [],
    );
    return [...new Set(held)].filter(
      (it) => it.name === this.#request.name && it.cluster === this.guard.locks[0]?.cluster,
    );
  }

  get entry() {
    return this.#entry;
  }

  /**
   * Waits for the lock. If this fails, the caller must release.
   * @param {number} wait
   * @param {AbortSignal} [signal]
   */
  async acquire(wait, signal, maxHold = Infinity) {
    const meter = new Meter(this.#queues.cluster.settings.onLock);
    await meter.waiting([this.name], this.waitUntilHeld(wait, signal, meter.begun));
    this.beginHold(meter, maxHold);
  }

  /**
   * @param {number} wait
   * @param {AbortSignal | undefined} signal
   * @param {number} begun the time from which the wait counts
   */
  async waitUntilHeld(wait, signal, begun) {
    if (wait === Infinity) this.#warnOfDeadlock();
    const [{ cluster }, asked] = [this.#queues, clock()];
    let answerDue = Math.max(begun + wait, asked + this.#answerSeconds(wait));
    const wake = () => this.#entry.lease.changed.notify();
    const first = this.#entry;
    let [burst, joined] = [0, asked];
    // The time in which the program starts the other calls of a burst does not count.
    void Promise.resolve().then(() => (joined = clock()));
    let isOverdue = false;
    const expire = () => {
      isOverdue = true;
      wake();
    };
    const cancel = answerDue < Infinity ? timeout(Math.min(answerDue - asked, ANSWER_SECONDS_MIN), expire) : () => {};
    signal?.addEventListener("abort", wake);
    try {
      for (let entry = this.#entry; entry.state !== "HELD" || this.guard.state !== "alive"; entry = this.#entry) {
        burst = Math.max(burst, this.#queues.unanswered.size);
        const turn = Math.max(entry.sentAt || Math.max(joined, this.#queues.lastSentAt), this.#queues.batches.resentAt);
        const busyUntil =
          entry === first && !entry.state ? turn + Math.min(burst * BURST_SECONDS_EACH, SILENCE_SECONDS) : 0;
        const remaining = Math.max(entry.state === "QUEUED" ? begun + wait : answerDue, busyUntil) - clock();
        signal?.throwIfAborted();
        if (this.guard.isReleased || this.guard.isAbandoned) throw new Refused(CLOSED);
        if (entry.refusal) throw entry.refusal;
        if (entry.state === "NOT_ACQUIRED" && this.#isWithinOwn("READ")) throw this.#blockedByOwn("read lock");
        if (entry.state === "QUEUED" && wait === Infinity) void this.#refuseBlockedPermit(entry);
        if ((entry.state === "NOT_ACQUIRED" && !wait) || (remaining <= 0 && entry.state === "QUEUED")) {
          const problems = cluster.members.problems();
          // The lock may have become free during an outage.
          if (problems && entry.state === "QUEUED" && !entry.isInContact) cluster.giveUp();
          throw new NotAcquired(`lock ${this.name} was not free within ${wait} s${problems && `; ${problems}`}`);
        }
        if (remaining <= 0 && isOverdue) cluster.giveUp();
        if (this.guard.state === "lost") {
          void entry.leave();
          answerDue = Math.max(begun + wait, asked + this.#answerSeconds(wait));
          this.#entry = this.#newEntry();
        } else {
          await entry.lease.wait(remaining > 0 ? remaining : Infinity);
        }
      }
    } finally {
      cancel();
      signal?.removeEventListener("abort", wake);
    }
  }

  async waitUntilLost() {
    while (this.guard.state !== "lost") await this.#entry.lease.wait();
  }

  /**
   * Starts to count the maximum hold, to renew through blockages, and to deliver stops.
   * @param {Meter} meter
   * @param {number} maxHold
   */
  beginHold(meter, maxHold) {
    this.#meter = meter;
    this.#risksBeforeHold = this.guard.risks;
    this.#entry.lease.maxHoldEnd = clock() + maxHold;
    this.#queues.standby.cover(this.#entry.lease);
    void this.guard.monitor();
  }

  #observeState() {
    const { state } = this.guard;
    const wasAtRisk = this.guard.risks > this.#risksBeforeHold;
    if (!this.#meter || (state === "alive" && !wasAtRisk)) return;
    if (state === "lost") {
      const wasSafe = [RELEASED, CLOSED].includes(this.#entry.lease.loss) && !wasAtRisk;
      this.#meter.holdEnded(this.name, wasSafe ? "released" : "lost");
      this.#meter = undefined;
    }
    this.onRisk();
  }

  /**
   * Returns how long even a short wait allows for an answer. A client's first acquire also opens connections.
   * @param {number} wait
   */
  #answerSeconds(wait) {
    const { cluster, hasAnswer } = this.#queues;
    if (!wait) return cluster.settings.timeout;
    return hasAnswer ? ANSWER_SECONDS_MIN : Math.max(ANSWER_SECONDS_MIN, cluster.settings.timeout);
  }

  /** Only warns, because the enclosing work need not await this call. */
  #warnOfDeadlock() {
    const { mode, permits } = this.#request;
    const held = this.#heldByEnclosingWork();
    // Readers share a name with each other, and so do permits.
    if (held.every((it) => it.mode === mode) && (mode === "READ" || held.length < Math.max(1, permits))) return;
    warn(
      `lock ${this.name} is not reentrant, and this work already holds it. If it awaits this call, it waits for itself`,
    );
  }

  #announceHandOver() {
    if (!this.#entry.handOver || this.guard.askedToHandOver.reason) return;
    const request = new HandOver(this.name, this.#entry.handOver);
    this.guard.askedToHandOver.abort(request);
    // A leader stops when it is asked to, so that priorities need no further code.
    if (this.#request.mode === "CANDIDATE") this.guard.stop(request);
  }

  get token() {
    return this.#entry.token;
  }

  get state() {
    return this.guard.reportState();
  }

  get signal() {
    return this.guard.signal;
  }

  get handOver() {
    return this.guard.askedToHandOver.obtain();
  }

  get runName() {
    // The callbacks of some libraries lose their scope, which matters only among concurrent runs.
    const [only = null] = this.#runs.size === 1 ? this.#runs : [];
    return runsOf(openScopes().filter((scope) => scope.guard === this.guard))[0]?.name ?? only;
  }

  require() {
    this.guard.require();
    return this.token;
  }

  /**
   * @template T
   * @param {import("../index.js").Work<T>} work
   * @param {unknown[]} surplus
   * @returns {Promise<T>}
   */
  async run(work, ...surplus) {
    refuseSurplus("run", surplus);
    return this.guard.use(() => work(this));
  }

  /** @type {Api["put"]} */
  async put(key, value, ...surplus) {
    refuseSurplus("put", surplus);
    checkName(key, "a key");
    const { name } = this;
    if (key.startsWith(`${name}/`) || `${key}/`.startsWith(`${name}.once/runs/`)) {
      throw new TypeError(
        `key ${key} belongs to the queue or the runs of lock ${name}; use one such as ${name}.data/last`,
      );
    }
    this.#writer ??= new Writer(this.#queues.cluster, this.guard, this.#putIf, () =>
      this.group().map((it) => it.guard),
    );
    await this.#writer.put(key, value);
  }

  /** @type {import("./keys.js").PutIf} */
  #putIf = async (condition, put) => {
    const others = this.group()
      .filter((it) => it !== this)
      .slice(0, COMPARED_LOCKS_MAX);
    if (await this.#entry.ifHeld([condition, ...others.map((it) => it.entry.presence)], [{ request_put: put }]))
      return true;
    for (const { entry, guard } of [this, ...others]) if (!(await entry.ifHeld([], []))) guard.lose("its key is gone");
    return false;
  };

  /** @type {Api["fence"]} */
  async fence(connection, options = {}, ...surplus) {
    refuseSurplus("fence", surplus);
    const fence = new Fence([this.#entry], this.#queues.cluster.settings, options);
    this.require();
    const dialect = await fence.dialectOf(executorOf(connection));
    await dialect.requireAutoCommitOff();
    await fence.raise(dialect);
    const close = () => dialect.close();
    return { close, [Symbol.asyncDispose]: close };
  }

  /**
   * @template T
   * @param {object} database
   * @param {import("../index.js").OptionsAndWork<import("../index.js").FenceOptions, never, T>} rest
   * @returns {Promise<T>}
   */
  async transaction(database, ...rest) {
    const [options, work] = optionsAndWork(rest);
    const fence = new Fence([this.#entry], this.#queues.cluster.settings, options);
    return new Transaction(this.guard, fence, database, work).run();
  }

  /** @type {Api["runOnce"]} */
  async runOnce(run, ...rest) {
    const [options, work] = optionsAndWork(rest);
    checkOptions(options, ["keep"]);
    const keep = options.keep === undefined ? undefined : wholeSeconds(options.keep, "keep");
    const named = new NamedRun(this.#queues.cluster, this.#entry, this.guard, run, keep);
    if (this.guardsDatabase && isInTransaction()) {
      throw new TypeError(
        `run ${run} cannot start inside a transaction, because it would be recorded before the commit. ` +
          "Call runOnce first, and begin the transaction inside its work. " +
          `If lock ${this.name} guards something other than this database, take it with { guardsDatabase: false }`,
      );
    }
    if (this.#runs.has(run)) throw new TypeError(`run ${run} is already in progress on this hold`);
    this.#runs.add(run);
    try {
      const earlier = await named.earlier();
      if (earlier) return earlier;
      this.require();
      if (this.guard.stopped.reason)
        throw new LockLost(`lock ${this.name} was at risk, which tells its work to stop; take it again`);
      await named.perform(() => work(this));
      return null;
    } finally {
      this.#runs.delete(run);
    }
  }

  /** @param {unknown} [ignored] */
  async release(ignored) {
    refuseOptions("release", ignored);
    return this.guard.release();
  }

  /** `await using` reads this when its block begins. */
  get [Symbol.asyncDispose]() {
    const endBlock = this.guard.beginBlock();
    if (this.#request.mode !== "READ" && this.#request.mode !== "PERMIT") return endBlock;
    const block = enterBlock(this.guard);
    return () => {
      block.isOpen = false;
      return endBlock();
    };
  }
}

module.exports = { Hold };
