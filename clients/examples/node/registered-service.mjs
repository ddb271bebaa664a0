// Registers an instance of the service "web", and follows all its instances.
import { randomUUID } from "node:crypto";
import { connect } from "leasehold";

const address = process.argv[2] ?? "10.0.0.7:8080";
const client = await connect();
for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => client.close({ timeout: 20 }));

await client.register("web", randomUUID(), address, { ttl: 10 });
const view = await client.discover("web");
for await (const instances of view) {
  // A Map from each instance's ID to its address.
  console.log("web:", ...[...instances.values()].sort());
}
