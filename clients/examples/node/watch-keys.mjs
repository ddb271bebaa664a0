// Prints the keys under a prefix, at the start and whenever they change.
import { connect } from "leasehold";

const client = await connect();
const view = await client.view("workers/");
for await (const workers of view) {
  console.log(`workers: ${workers.size}`);
  for (const [key, value] of workers) console.log(`${key} = ${value}`);
}
