// Runs the scripts of the conformance suite; docs/reference/lock-protocol.md lists the steps.
import { appendFileSync, readFileSync } from "node:fs";
import { basename } from "node:path";
import { setTimeout } from "node:timers/promises";
import { connect, LockLost } from "../lib/index.js";

const POLL_MILLIS = 20;

/** Consumes the words up to the end of the current block, and returns its steps. */
function parse(words) {
  const steps = [];
  for (let word = words.shift(); word && word !== "}"; word = words.shift()) {
    if (word === "{") steps.at(-1).body = parse(words);
    else steps.push({ word, body: [] });
  }
  return steps;
}

const closeOptions = (timeout) => (timeout ? { timeout: Number(timeout) } : undefined);

class Script {
  #client;
  #journal;
  #ttl;
  #leadership;

  constructor(client, journal, ttl) {
    this.#client = client;
    this.#journal = journal;
    this.#ttl = ttl;
  }

  start(steps) {
    // The journal has the failure.
    this.#run(steps).catch(() => {});
  }

  closeOnSignal(timeout) {
    process.once("SIGTERM", async () => {
      await this.#client.close(closeOptions(timeout));
      process.exit(0);
    });
  }

  async #run(steps, hold) {
    for (const step of steps) await this.#noting(step.word, () => this.#perform(step, hold));
  }

  async #perform({ word, body }, hold) {
    const [verb, argument] = word.split("=");
    const options = { ttl: this.#ttl };
    const work = (held = hold) => this.#run(body, held);
    switch (verb) {
      case "lead":
        this.#leadership = this.#client.lead(argument, options, (held) => this.#noting("term", () => work(held)));
        return;
      case "lock":
        // A script may take a lock inside a transaction, to learn of a stop.
        return this.#client.withLock(argument, { ...options, guardsDatabase: false }, work);
      case "read":
        return (await this.#client.readLock(argument)).run(work);
      case "once":
        return hold.runOnce(argument, work);
      case "transaction":
        return this.#transaction(hold, Number(argument), work);
      case "catch-loss":
        return work().catch((error) => {
          if (!(error instanceof LockLost)) throw error;
        });
      case "catch-all":
        return work().catch(() => {});
      case "sleep":
        return this.#awaitResume(word, hold.signal);
      case "busy":
        return this.#awaitResume(word);
      case "require":
        return hold.require();
      case "view":
        for await (const leader of await this.#client.observe(argument)) this.#note(`view ${leader?.value ?? "empty"}`);
        return;
      case "is-leader":
        return this.#note(`leader ${this.#leadership.isLeader}`);
      case "close-leadership":
        return this.#leadership.close(closeOptions(argument));
      case "close-client":
        return this.#client.close(closeOptions(argument));
      case "exit":
        process.kill(process.pid, "SIGTERM");
        return this.#awaitResume(word);
      default:
        throw new TypeError(`unknown step ${word}`);
    }
  }

  async #transaction(hold, port, work) {
    const { Client } = await import("pg");
    const database = new Client({ host: "127.0.0.1", port, user: "test", database: "test" });
    database.on("error", () => {});
    await database.connect();
    // The connection stays open, because closing it would hide a missing rollback.
    await hold.transaction(database, () => work());
  }

  async #awaitResume(word, signal) {
    do {
      await setTimeout(POLL_MILLIS, null, { signal, ref: false });
    } while (!readFileSync(this.#journal, "utf8").includes(`resume ${word}\n`));
  }

  async #noting(word, action) {
    this.#note(`${word} begins`);
    try {
      await action();
    } catch (error) {
      this.#note(`${word} failed: ${error}`);
      throw error;
    }
    this.#note(`${word} returned`);
  }

  #note(line) {
    appendFileSync(this.#journal, `${line}\n`);
  }
}

let current;

const commands = {
  async open(journal, ttl) {
    const client = await connect(undefined, { namespace: `${basename(journal)}/`, discoverMembers: false });
    current = new Script(client, journal, Number(ttl));
  },
  run: (...words) => current.start(parse(words)),
  hook: (timeout) => current.closeOnSignal(timeout),
  return: () => void process.stdin.unref(),
};

export const script = (command, ...words) => commands[command](...words);
