// Bundles the code of the standby thread into a string, which survives any bundler. --check only compares.
import { readFileSync, writeFileSync } from "node:fs";
import { buildSync } from "esbuild";

const FILE = "lib/standby-worker.generated.js";

const { outputFiles } = buildSync({
  entryPoints: ["lib/standby-worker.js"],
  bundle: true,
  minify: true,
  platform: "node",
  target: "node20.5",
  write: false,
});
const text = `// Generated from standby-worker.js by "npm run generate". Do not edit.
// prettier-ignore
module.exports = ${JSON.stringify(outputFiles[0].text)};
`;

if (!process.argv.includes("--check")) writeFileSync(FILE, text);
else if (readFileSync(FILE, "utf8") !== text) throw new Error(`${FILE} is stale: npm run generate`);
