// Runs the features of `bench wide` through one Node library: driver.js MODULE LIBRARY HOST:PORT
//
// MODULE is a file of this folder. Its `connect` loads the library from the folder LIBRARY, and its `features` prepare
// a cell each, and return the operation to measure. tests/bench/README.md describes the commands.
import { createInterface } from "node:readline";
import { Cell, MissingCall } from "./cell.js";

const [module, library, endpoint] = process.argv.slice(2);
const { connect, features } = await import(`./${module}.js`);
const client = await connect(library, endpoint);
const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
const nextLine = async () => (await lines.next()).value;

async function repeat(operation, seconds) {
  const end = performance.now() + seconds * 1000;
  let calls = 0;
  do {
    await operation();
    calls++;
  } while (performance.now() < end);
  return calls;
}

async function measure(feature, size) {
  const cell = new Cell(size);
  try {
    const operation = await feature(client, cell);
    console.log("ready");
    for (let seconds; (seconds = await nextLine());) {
      cell.total = 0;
      const calls = await repeat(operation, Number(seconds));
      console.log(`ran ${calls} ${cell.total}`);
    }
  } finally {
    await cell.close();
  }
}

for (let line; (line = await nextLine());) {
  const [name, size] = line.split(" ");
  if (!(name in features)) {
    console.log("unsupported");
    continue;
  }
  try {
    await measure(features[name], Number(size));
    console.log("closed");
  } catch (error) {
    process.exitCode = 1;
    console.log(error instanceof MissingCall ? "missing" : "failed", String(error).split("\n")[0]);
  }
}
await client.close();
