// Lets the conformance suite drive this client; docs/reference/lock-protocol.md lists the commands.
import dns from "node:dns/promises";
import { appendFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { createInterface } from "node:readline";
import { setTimeout } from "node:timers/promises";
import { connect, NotAcquired, runName } from "../lib/index.js";
import { script } from "./adapter-script.js";

const NAME = process.env.LEASE_CLIENT_NAME;
const OPTIONS = {
  discoverMembers: "ADAPTER_DISCOVERS" in process.env,
  preferLeader: !("ADAPTER_IGNORES_LEADER" in process.env),
};
const holds = new Map();
const leaderships = new Map();
/** How the current work of each leadership is to end. */
const endings = new Map();
const views = {};
/** The entry that was last read, and the registration, of each key. */
const [entries, keptKeys] = [new Map(), new Map()];
const blocks = [];
let connected, database, fence, run, transaction;
const client = () => (connected ??= connect(undefined, OPTIONS));

if (process.env.ADAPTER_HOSTS) {
  dns.lookup = async () => {
    const hosts = await readFile(process.env.ADAPTER_HOSTS, "utf8");
    return hosts.match(/^\S+/gm).map((address) => ({ address, family: 4 }));
  };
}

const changed = (hasChanged) => (hasChanged ? "changed" : "unchanged");

function describeLock(lock) {
  const lists = ["holders", "waiters", "permits"].map((list) => `${list}=${lock[list].map(({ name }) => name)}`);
  return [lock.name, ...lists].join(" ");
}

async function hold(mode, name, options) {
  const locks = await client();
  if (mode === "permit") return locks.semaphore(name, 2, options);
  if (mode === "campaign") return locks.campaign(name, NAME, options);
  return locks[mode === "lock" ? mode : `${mode}Lock`](name, options);
}

async function leadersWork(hold, file) {
  endings.delete(hold.name);
  appendFileSync(file, `begin ${NAME} ${hold.token}\n`);
  try {
    for (; !endings.has(hold.name); await setTimeout(20)) hold.require();
    if (endings.get(hold.name) === "throw") throw new Error("the work has failed");
  } finally {
    await setTimeout(300);
    appendFileSync(file, `end ${NAME} ${hold.token}\n`);
  }
}

const commands = {
  acquire(mode, name, ttl, wait, priority) {
    holds.set(name, "waiting");
    const preference = priority && { priority: Number(priority), priorityAfter: 1 };
    hold(mode, name, { ttl: Number(ttl), wait: Number(wait), ...preference })
      .catch((error) => (error instanceof NotAcquired ? "not_acquired" : `error ${error.message}`))
      .then((result) => holds.set(name, result));
  },
  async take(name, ttl) {
    holds.set(name, await hold("lock", name, { ttl: Number(ttl) }));
    return `${holds.get(name).token}`;
  },
  state(name) {
    const held = holds.get(name);
    return typeof held === "string" ? held : `${held.state} ${held.token}${held.signal.aborted ? " signalled" : ""}`;
  },
  release: (name) => holds.get(name).release(),
  async ask(name, within, to) {
    const options = { reason: NAME, to, within: Number(within) || undefined };
    return (await (await client()).handOver(name, options)) ? "told" : "not_told";
  },
  asked(name) {
    const request = holds.get(name).handOver.reason;
    return request ? `${request.reason} ${request.within ?? 0}` : "";
  },
  async lead(name, ttl, file) {
    const leadership = (await client()).lead(name, { ttl: Number(ttl) }, (hold) => leadersWork(hold, file));
    leaderships.set(name, leadership);
  },
  "end-work": (name, how) => void endings.set(name, how),
  unlead: (name) => leaderships.get(name).close(),
  put: (name, key, ...words) => holds.get(name).put(key, words.join(" ")),
  get: async (key) => (await (await client()).get(key)) ?? "",
  "put-for": async (key, value, ttl) => (await client()).put(key, value, { ttl: Number(ttl) }),
  "put-if-missing": async (key, value, ttl) =>
    changed(await (await client()).putIfMissing(key, value, { ttl: ttl && Number(ttl) })),
  async read(key) {
    entries.set(key, await (await client()).getEntry(key));
    return entries.get(key)?.value ?? "";
  },
  "put-if-unchanged": async (key, value) => changed(await (await client()).putIfUnchanged(entries.get(key), value)),
  "delete-if-unchanged": async (key) => changed(await (await client()).deleteIfUnchanged(entries.get(key))),
  held: async (prefix) => (await (await client()).heldLocks(prefix)).map(describeLock).join("; "),
  break: async (name) => ((await (await client()).breakLock(name)) ? "broken" : "free"),
  async keep(key, value, ttl) {
    keptKeys.set(key, await (await client()).keepKey(key, value, { ttl: Number(ttl) }));
  },
  update: (key, value) => keptKeys.get(key).update(value),
  async transfer(from, to, amount) {
    const locks = await client();
    await locks.withLocks([from, to], { ttl: 60, wait: 60 }, async (both) => {
      for (const [account, change] of Object.entries({ [from]: -amount, [to]: +amount })) {
        const key = `${account}.balance`;
        await both.get(account).put(key, String(Number(await locks.get(key)) + change));
      }
    });
  },
  async register(service, ttl) {
    await (await client()).register(service, NAME, `at ${NAME}`, { ttl: Number(ttl) });
  },
  async burst(name, count) {
    const many = await client();
    const calls = Array.from({ length: count }, (_, i) => many.lock(`${name}/${i}`, { ttl: 60, wait: 1 }));
    const results = await Promise.allSettled([...calls, many.campaign(name, "")]);
    await Promise.all(results.map((it) => it.value?.release()));
    return results.flatMap((it) => it.reason?.name ?? []).join(" ");
  },
  enter: (name) => void blocks.push(holds.get(name)[Symbol.asyncDispose]),
  leave: () => blocks.pop()(),
  fake: async () => void (await import("sinon")).useFakeTimers(),
  once: (name, runsName) =>
    new Promise((said, failed) => {
      run = {};
      const work = () =>
        new Promise((success, failure) => {
          Object.assign(run, { success, failure });
          said("working");
        });
      run.ended = holds
        .get(name)
        .runOnce(runsName, work)
        .then((it) => (it ? `skipped ${it.by}` : "recorded"));
      run.ended.then(said, failed);
    }),
  finish(name, how) {
    run[how](new Error("the work has failed"));
    return run.ended;
  },
  period: runName,
  script,
  async connect(url) {
    database?.end().catch(() => {});
    const options = { host: "127.0.0.1", port: new URL(url).port, user: "test", database: "test" };
    database = /^(mariadb|mysql)/.test(url)
      ? await (await import("mysql2/promise")).createConnection(options)
      : new (await import("pg")).Client(options);
    database.on("error", () => {});
    await database.connect();
  },
  async sql(...words) {
    const [sql, isMySql] = [words.join(" "), "beginTransaction" in database];
    const result = await database.query(isMySql && sql === "BEGIN" ? "SET autocommit = 0" : sql);
    if (["COMMIT", "ROLLBACK"].includes(sql)) {
      await fence?.close();
      // Within the work of a transaction, the client restores auto-commit.
      if (isMySql && !transaction?.isWorking) await database.query("SET autocommit = 1");
    }
    return Object.values((result.rows ?? result[0])[0] ?? {})[0];
  },
  async fence(name) {
    fence = await holds.get(name).fence(database);
  },
  begin: (name) =>
    new Promise((said, failed) => {
      transaction = {};
      const work = () =>
        new Promise((success, failure) => {
          Object.assign(transaction, { success, failure, isWorking: true });
          said();
        });
      transaction.ended = holds.get(name).transaction(database, work);
      transaction.ended.catch(failed);
    }),
  async end(name, how) {
    transaction.isWorking = false;
    transaction[how](new Error("the work has failed"));
    await transaction.ended;
  },
  async holder(name) {
    const found = await (await client()).holder(name);
    return found ? `${found.name} ${found.token}` : "";
  },
  async leader(name) {
    views[name] ??= await (await client()).observe(name);
    return views[name].current?.value ?? "";
  },
  async instances(service) {
    views[service] ??= await (await client()).discover(service);
    return Array.from(views[service].current, (instance) => instance.join(" "))
      .sort()
      .join();
  },
};

for await (const line of createInterface(process.stdin)) {
  const [command, ...words] = line.split(" ");
  try {
    console.log((await commands[command](...words)) ?? "ok");
  } catch (error) {
    console.log(`error ${error.name}: ${error.message}`);
  }
}
process.exit(0);
