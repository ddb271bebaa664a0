// The features of `bench wide` with this client.
import { createRequire } from "node:module";
import { atOnce, inBatches, KEY, MissingCall, NAME, PREFIX, REST_TTL, SERVICE, take, TTL } from "./cell.js";

export function connect(library, endpoint) {
  return createRequire(import.meta.url)(library).connect(endpoint);
}

let counter = 0;
const unique = () => `${process.pid}-${counter++}`;
const nothing = () => {};

function requireCall(client, name) {
  if (!(name in client)) {
    throw new MissingCall(name);
  }
}

function holdOthers(client, cell) {
  return atOnce(cell.names.map((name) => cell.own(client.lock(name, { ttl: TTL }))));
}

/** Returns a function that waits until a view's state passes a test. */
function follow(view) {
  const states = view[Symbol.asyncIterator]();
  return async (test) => {
    while (!test((await states.next()).value));
  };
}

export const features = {
  async lock(client, cell) {
    await holdOthers(client, cell);
    return () => client.withLock(NAME, nothing);
  },
  "contended-lock": (client, cell) => () => atOnce(cell.names.map(() => client.withLock(NAME, nothing))),
  "locks-at-once": (client, cell) => () => atOnce(cell.names.map((name) => client.withLock(name, nothing))),
  async "read-lock"(client, cell) {
    await atOnce(cell.names.map(() => cell.own(client.readLock(NAME, { ttl: TTL }))));
    return () => take(client.readLock(NAME));
  },
  async semaphore(client, cell) {
    await atOnce(cell.names.map(() => cell.own(client.semaphore(NAME, cell.size + 1, { ttl: TTL }))));
    return () => take(client.semaphore(NAME, cell.size + 1));
  },
  "several-locks": (client, cell) => () => client.withLocks(cell.names, nothing),
  async election(client, cell) {
    await holdOthers(client, cell);
    return () => take(client.campaign(NAME, "value"));
  },
  async "run-once"(client, cell) {
    await holdOthers(client, cell);
    return () => client.withLock(NAME, (hold) => hold.runOnce(unique(), nothing));
  },
  async lease(client, cell) {
    await holdOthers(client, cell);
    return () => take(client.lease());
  },
  put: (client, cell) => () => client.put(KEY, cell.value),
  "put-with-ttl"(client, cell) {
    // A release without this call ignores the TTL of a put.
    requireCall(client, "getEntry");
    return () => client.put(KEY, cell.value, { ttl: TTL });
  },
  "conditional-put"(client, cell) {
    requireCall(client, "putIfUnchanged");
    return async () => client.putIfUnchanged(await client.getEntry(KEY), cell.value);
  },
  get: (client) => () => client.get(KEY),
  "puts-at-once": (client, cell) => () => atOnce(cell.names.map((key) => client.put(key, "value"))),
  "lock-behind-gets": (client, cell) => async () => {
    let answered = 0;
    const gets = atOnce(cell.names.map(() => client.get(KEY).then(() => answered++)));
    await atOnce([gets, client.withLock(NAME, () => (cell.total += answered))]);
  },
  "read-prefix": (client) => () => client.getPrefix(PREFIX),
  async "view-lookup"(client, cell) {
    const view = await cell.own(client.view(PREFIX));
    const key = `${PREFIX}0`;
    return () => view.current.get(key);
  },
  async "view-change"(client, cell) {
    const until = follow(await cell.own(client.view(PREFIX)));
    return async () => {
      const value = unique();
      await client.put(`${PREFIX}0`, value);
      await until((state) => state.get(`${PREFIX}0`) === value);
    };
  },
  async "service-lookup"(client, cell) {
    const view = await cell.own(client.discover(SERVICE));
    return () => view.current.get("0");
  },
  async register(client, cell) {
    const until = follow(await cell.own(client.discover(SERVICE)));
    return async () => {
      const registration = await client.register(SERVICE, "new", "value");
      await until((state) => state.has("new"));
      await registration.close();
      await until((state) => !state.has("new"));
    };
  },
  async "leases-at-rest"(client, cell) {
    await inBatches(cell.names, () => cell.own(client.lease(REST_TTL)));
  },
  async "kept-keys-at-rest"(client, cell) {
    await inBatches(cell.names, (key) => cell.own(client.keepKey(key, "value", { ttl: REST_TTL })));
  },
  "list-locks"(client) {
    requireCall(client, "heldLocks");
    return () => client.heldLocks(NAME);
  },
};
