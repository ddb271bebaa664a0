// The features of `bench wide` that redlock has, on ioredis.
import { createRequire } from "node:module";
import { atOnce, NAME, take, TTL } from "./cell.js";

export function connect(library, endpoint) {
  const require = createRequire(`${library}/`);
  const { default: Redis } = require("ioredis");
  const { default: Redlock } = require("redlock");
  const redis = new Redis(`redis://${endpoint}`);
  const redlock = new Redlock([redis]);
  return { lock: (names) => redlock.acquire(names, TTL * 1000), close: () => redis.quit() };
}

export const features = {
  async lock(client, cell) {
    await atOnce(cell.names.map((name) => cell.own(client.lock([name]))));
    return () => take(client.lock([NAME]));
  },
  "locks-at-once": (client, cell) => () => atOnce(cell.names.map((name) => take(client.lock([name])))),
  "several-locks": (client, cell) => () => take(client.lock(cell.names)),
};
