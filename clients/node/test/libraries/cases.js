// Implements the cases of tests/library-cases.tsv, for any library.
import assert from "node:assert/strict";
import { LockLost } from "../../lib/index.js";

const DEPOSITS = 20;

/** Matches an error by its own message, or by that of the error that Drizzle has wrapped. */
export const saying = (pattern) => (error) => pattern.test(`${error.message} ${error.cause?.message}`);

export async function assertRecovery({ fenced, reconnect, stored, write }) {
  assert.equal(await stored(), 0);
  await reconnect();
  await fenced((db) => write(db, 3));
  assert.equal(await stored(), 3);
}

export const cases = {
  async concurrent_deposits({ fenced, read, write, stored }) {
    const deposit = () => fenced(async (db) => write(db, (await read(db)) + 1));
    await Promise.all(Array.from({ length: DEPOSITS }, deposit));
    assert.equal(await stored(), DEPOSITS);
  },

  async paused_holder({ lock, transaction, fenced, reconnect, read, write, stored }) {
    let stall;
    const stalled = new Promise((resolve) => (stall = resolve));
    const hold = await lock();
    const successor = stalled.then(async () => {
      await hold.release();
      await reconnect();
      await fenced((db) => write(db, 100));
    });
    const work = async (db) => {
      const balance = await read(db);
      stall();
      await successor;
      await write(db, balance + 1);
    };
    const call = transaction(hold, work, { idle: 1 });
    await call.catch(() => {});
    assert.equal(await stored(), 100);
    await assert.rejects(call, LockLost);
  },

  async slow_work(account) {
    const { fenced, write, sessionOf, untilEnded } = account;
    const work = async (db) => {
      await write(db, 1);
      await untilEnded(await sessionOf(db));
      await write(db, 2);
    };
    await assert.rejects(fenced(work, { idle: 1 }), /idle for 1 s.*\{ idle: seconds \}/);
    await assertRecovery(account);
  },

  async late_branch({ fenced, write, stored }) {
    let resume, branch;
    const work = (db) => {
      branch = new Promise((resolve) => (resume = resolve)).then(() => write(db, 1));
      return Promise.all([branch, Promise.reject(new Error("broken"))]);
    };
    await assert.rejects(fenced(work), /broken/);
    await fenced((db) => write(db, 100));
    resume();
    await branch.catch(() => {});
    assert.equal(await stored(), 100);
    await assert.rejects(branch, saying(/await it in the work/));
  },

  async lost_connection(account) {
    const { fenced, write, sessionOf, kill, untilEnded } = account;
    let isLost = false;
    const work = async (db) => {
      await write(db, 1);
      const session = await sessionOf(db);
      await kill(session);
      await untilEnded(session);
      isLost = true;
      await write(db, 2);
    };
    await assert.rejects(fenced(work), (error) => isLost && !/idle/.test(error.message));
    await assertRecovery(account);
  },

  async loaded_before({ outside, fenced, read, store }) {
    assert.equal(await read(outside), 0);
    await store(50);
    assert.equal(await fenced(read), 50);
  },
};
