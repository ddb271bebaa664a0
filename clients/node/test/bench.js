// Prints how many free locks a second a Node client takes and releases: bench.js MODULE HOST:PORT SECONDS
const [library, endpoint, seconds] = process.argv.slice(2);
const { connect, Etcd3 } = await import(library);
const client = connect ? await connect(endpoint) : new Etcd3({ hosts: endpoint });
const lock = (name) => (connect ? client.lock(name, { ttl: 60 }) : client.lock(name).ttl(60).acquire());
const ends = [];

async function loop(name) {
  while (process.uptime() < seconds) {
    await (await lock(name)).release();
    ends.push(process.uptime());
  }
}

await Promise.all(Array.from({ length: 256 }, (_, i) => loop(`node-${i}`)));
const { user, system } = process.cpuUsage();
const [rate, millis] = [ends.length / (ends.at(-1) - ends[0]), (user + system) / 1000 / ends.length];
console.log(`${rate.toFixed()} locks/s, ${millis.toFixed(2)} ms of CPU each`);
process.exit();
