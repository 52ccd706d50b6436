// A chat with React and the AI SDK, stored in the ledger. From a clone, or from a project that has the package:
//
//   node examples/chat/start.mjs
//   node node_modules/converge-ledger/examples/chat/start.mjs
//
// This file installs the example's packages beside it, starts a ledger, and then server.mjs. Optional variables:
//
//   PORT                 3000 unless given
//   LEDGER_URL           a running ledger, with its token in CONVERGE_LEDGER_TOKEN
//   AI_GATEWAY_API_KEY   replaces the scripted model with a real one, which MODEL may name
import { execSync, spawn } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join, resolve } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";

const packages = {
  "@ai-sdk/react": "4.0.217",
  "@hono/node-server": "2.2.0",
  ai: "7.1.27",
  hono: "5.0.9",
  react: "19.3.1",
  "react-dom": "19.3.1",
  rolldown: "1.6.0",
  zod: "4.7.4",
};
const here = dirname(fileURLToPath(import.meta.url));
const require = createRequire(import.meta.url);
const ledgerPackage = dirname(require.resolve("converge-ledger/package.json"));

function installedVersion(name) {
  const file = require.resolve
    .paths(name)
    .map((folder) => join(folder, name, "package.json"))
    .find(existsSync);
  return file && JSON.parse(readFileSync(file, "utf8")).version;
}

function install() {
  const isFreshClone =
    existsSync(join(ledgerPackage, "scripts/build.ts")) && !installedVersion("@connectrpc/connect");
  if (isFreshClone) execSync("npm run build", { cwd: ledgerPackage, stdio: "inherit" });
  const wanted = Object.entries(packages);
  if (wanted.every(([name, version]) => parseInt(installedVersion(name)) === parseInt(version))) return;
  const names = wanted.map(([name, version]) => `${name}@${version}`).join(" ");
  const flags = "--prefix . --no-save --no-package-lock --no-audit --no-fund --ignore-scripts";
  execSync(`npm install ${flags} ${names}`, { cwd: here, stdio: "inherit" });
}

/** Resolves with the ledger's address. The ledger ends with this process. */
async function startLedger() {
  const launcher = join(ledgerPackage, "bin/converge-ledger.js");
  if (!existsSync(launcher))
    throw new Error("This package has no server. Set LEDGER_URL to a running ledger.");
  const data = resolve("chat-data");
  const flags = ["--data", data, "--http", "127.0.0.1:0", "--grpc", "127.0.0.1:0"];
  const ledger = spawn(process.execPath, [launcher, "serve", ...flags], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => ledger.kill());
  process.on("exit", () => ledger.kill());
  ledger.on("exit", (code) => process.exit(code ?? 1));
  const url = await new Promise((found) =>
    createInterface(ledger.stdout).on("line", (line) => {
      const [, address] = /SSE +(http:\S+)/.exec(line) ?? [];
      if (address) found(address);
    }),
  );
  console.log(`The ledger stores in ${data}. Its console: ${url}`);
  return url;
}

install();
process.env.LEDGER_URL ??= await startLedger();
await import("./server.mjs");
