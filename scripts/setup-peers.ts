/**
 * Installs the other programs that interoperability tests and benchmarks use. Only as root on
 * Debian or a system like it; elsewhere it says what is missing. Ends with 1 if a peer is still missing.
 * Prints the versions of Node, Python, Go and GCC, which it does not install, and ends with 1 if one is too old.
 * `--release` adds the programs that only the release tier needs.
 *
 * @module
 */

import { installCondaPeers, installPgvector } from "./steps/conda-peers.ts";
import { hasEmbeddingPeer, hasRerankPeer, installEmbeddingPeer } from "./steps/embedding-peer.ts";
import { installFirefoxDriver } from "./steps/firefox-peer.ts";
import { buildGoPrograms, oldestGo } from "./steps/go-programs.ts";
import { findPython, pythonEnvironment } from "./steps/python-environment.ts";
import { writesBytecode } from "./steps/pytest.ts";
import { capture, run } from "./steps/run.ts";
import { installRuntimes } from "./steps/runtime-peers.ts";
import { isNewEnough, toolchain } from "./steps/toolchain.ts";

interface Peer {
  readonly debianPackage: string;
  /** A command that succeeds once the package is there. */
  readonly probe: readonly string[];
}

const isForRelease = process.argv.includes("--release");

const peers: readonly Peer[] = [
  { debianPackage: "busybox", probe: ["busybox", "true"] },
  { debianPackage: "chromium", probe: ["chromium", "--version"] },
  { debianPackage: "chromium-headless-shell", probe: ["chromium-headless-shell", "--version"] },
  { debianPackage: "curl", probe: ["curl", "--version"] },
  { debianPackage: "etcd-server", probe: ["etcd", "--version"] },
  { debianPackage: "fish", probe: ["fish", "--version"] },
  { debianPackage: "golang-1.19-go", probe: [oldestGo, "version"] },
  {
    debianPackage: "golang-github-hashicorp-memberlist-dev",
    probe: ["test", "-f", "/usr/share/gocode/src/github.com/hashicorp/memberlist/memberlist.go"],
  },
  {
    debianPackage: "golang-golang-x-mod-dev",
    probe: ["test", "-f", "/usr/share/gocode/src/golang.org/x/mod/sumdb/tlog/tlog.go"],
  },
  { debianPackage: "iproute2", probe: ["ip", "-V"] },
  { debianPackage: "libprotobuf-dev", probe: ["test", "-f", "/usr/include/google/protobuf/any.proto"] },
  { debianPackage: "nats-server", probe: ["nats-server", "--version"] },
  { debianPackage: "nghttp2-client", probe: ["h2load", "--version"] },
  { debianPackage: "nginx", probe: ["nginx", "-v"] },
  { debianPackage: "openssl", probe: ["openssl", "version"] },
  { debianPackage: "pgbouncer", probe: ["pgbouncer", "--version"] },
  { debianPackage: "postgresql", probe: ["sh", "-c", "ls /usr/lib/postgresql/*/bin/initdb"] },
  { debianPackage: "prometheus", probe: ["promtool", "--version"] },
  { debianPackage: "protoc-gen-go", probe: ["protoc-gen-go", "--version"] },
  {
    debianPackage: "golang-google-genproto-dev",
    probe: ["test", "-d", "/usr/share/gocode/src/google.golang.org/genproto"],
  },
  { debianPackage: "protobuf-compiler-grpc", probe: ["sh", "-c", "command -v grpc_python_plugin"] },
  { debianPackage: "python3-grpcio", probe: ["/usr/bin/python3", "-c", "import grpc"] },
  { debianPackage: "python3-hpack", probe: ["/usr/bin/python3", "-c", "import hpack"] },
  { debianPackage: "redis-server", probe: ["redis-server", "--version"] },
  { debianPackage: "serf", probe: ["serf", "version"] },
  { debianPackage: "strace", probe: ["strace", "--version"] },
  { debianPackage: "systemd", probe: ["systemd-analyze", "--version"] },
  { debianPackage: "unzip", probe: ["unzip", "-v"] },
  { debianPackage: "util-linux", probe: ["unshare", "--version"] },
  { debianPackage: "wget", probe: ["wget", "--version"] },
  { debianPackage: "wrk", probe: ["sh", "-c", "command -v wrk"] },
  { debianPackage: "zsh", probe: ["zsh", "--version"] },
  ...(isForRelease ? [{ debianPackage: "firefox-esr", probe: ["firefox-esr", "--version"] }] : []),
];

// Package managers leave a core idle.
const pythonPrepared = preparePython();
const othersMissing = installOutsideDebian();

let missing = await missingPackages();
if (missing.length > 0 && process.getuid?.() === 0 && Bun.which("apt-get") !== null) {
  await install(missing);
  missing = await missingPackages();
}
const goBuilt = buildGoPrograms();
if (!hasEmbeddingPeer() || !hasRerankPeer()) await installEmbeddingPeer();
if (!hasEmbeddingPeer())
  missing.push(
    "all-MiniLM-L6-v2 (from Hugging Face, with onnxruntime from PyPI and Python from conda-forge)",
  );
if (!hasRerankPeer()) missing.push("ms-marco-MiniLM-L6-v2 (from Hugging Face)");
if (!(await pythonPrepared)) missing.push("the packages of python/requirements (from PyPI)");
missing.push(...(await othersMissing));
await goBuilt;
const tools = await toolchain();
missing.push(
  ...tools.filter((tool) => !isNewEnough(tool)).map(({ name, required }) => `${name} ${required} or later`),
);
const versions = tools.map(({ name, version = "none" }) => `${name} ${version}`);
console.log(`versions: Bun ${Bun.version}, ${versions.join(", ")}`);
console.log(missing.length === 0 ? "every peer is installed" : `not installed: ${missing.join(", ")}`);
process.exit(missing.length === 0 ? 0 : 1);

/** Installs the peers that need none of Debian's packages, and returns those that are still missing. */
async function installOutsideDebian(): Promise<string[]> {
  const names = (await installCondaPeers(isForRelease)).map(
    (name) => `${name} (from conda-forge, by micromamba)`,
  );
  if (!(await installPgvector())) names.push("pgvector (from conda-forge, by micromamba)");
  if (!(await installRuntimes())) names.push("workerd, deno and next (from npm)");
  if (isForRelease && !(await installFirefoxDriver())) names.push("the Playwright for Firefox (from npm)");
  return names;
}

/** Installs the Python packages of both tiers, and fills the cache of bytecode. Tells whether the packages are there. */
async function preparePython(): Promise<boolean> {
  if ((await findPython()) === undefined) return false;
  try {
    await pythonEnvironment("quick");
    const frameworks = "agents, claude_agent_sdk, google.adk.runners, langgraph.graph, pydantic_ai_harness";
    await capture([await pythonEnvironment("full"), "-c", `import ${frameworks}`], { env: writesBytecode });
    return true;
  } catch (error) {
    console.error(String(error));
    return false;
  }
}

async function missingPackages(): Promise<string[]> {
  const found = await Promise.all(peers.map(({ probe }) => succeeds(probe)));
  return peers.filter((_, index) => !found[index]).map(({ debianPackage }) => debianPackage);
}

async function succeeds(command: readonly string[]): Promise<boolean> {
  if (Bun.which(command[0] ?? "") === null) return false;
  return (await capture(command)).exitCode === 0;
}

/** One package at a time after the first failure: one that is not offered must not cost the others. */
async function install(packages: readonly string[]): Promise<void> {
  // Installing a server must not start it.
  const env = { DEBIAN_FRONTEND: "noninteractive", RUNLEVEL: "1" };
  const command = ["apt-get", "install", "--yes", "--quiet", "--no-install-recommends"];
  await run(["apt-get", "update", "--quiet"], { env });
  if ((await run([...command, ...packages], { env })) === 0) return;
  for (const name of packages) await run([...command, name], { env });
}
