/**
 * Who may import whom: the table of docs/internals/architecture.md. `import type` counts like any other.
 *
 * @module
 */

import { describe, expect, test } from "bun:test";
import { posix } from "node:path";
import { codeOf, readSources, referencesOf } from "../support/source-files.ts";

interface Rule {
  /** Folders of src, or single files. */
  readonly mayUse: readonly string[];
  /** Packages; a name that ends with / or : stands for all that begin like it. */
  readonly packages: readonly string[];
}

const none: readonly string[] = [];
const connect = ["@bufbuild/protobuf", "@bufbuild/protobuf/", "@connectrpc/connect", "@connectrpc/connect/"];

/** Files of this machine, as every part uses them. */
const files = ["system/admin-port.ts", "system/file-access.ts", "system/replace-file.ts"];

/** Every folder may import this file. */
const everywhere = "tasks/serial.ts";

const rules: Readonly<Record<string, Rule>> = {
  core: { mayUse: none, packages: none },
  tasks: { mayUse: ["core"], packages: none },
  "own-contexts": { mayUse: ["core", "ledger"], packages: ["node:crypto"] },
  supervisor: { mayUse: ["core", "tasks/or-aborted.ts", "tasks/within.ts"], packages: none },
  hash: { mayUse: ["core", "proofs/merkle"], packages: ["hash-wasm"] },
  "json-lines": { mayUse: ["core"], packages: none },
  system: { mayUse: ["core", "supervisor"], packages: ["bun:ffi", "bun:jsc", "node:"] },
  ledger: { mayUse: ["core", "proofs", "snapshots", "damage", "erasure", "tasks/turns.ts"], packages: none },
  erasure: { mayUse: ["core", "ledger", "proofs", "damage", "tasks", "system/in-lanes.ts"], packages: none },
  proofs: { mayUse: ["core", "ledger", "damage", "system"], packages: ["node:"] },
  snapshots: { mayUse: ["core", "ledger", "proofs", "damage", "tasks"], packages: none },
  damage: { mayUse: ["core", "ledger", "proofs", "store", "tasks/delay.ts"], packages: ["node:"] },
  store: {
    mayUse: [
      "core",
      "ledger/store-port.ts",
      "groups/journal-port.ts",
      "consumers/consumer-table.ts",
      "derived/index-store.ts",
      "catalog/catalog-store.ts",
      "hash/tree-hasher.ts",
      "proofs/merkle/frontier.ts",
      "proofs/merkle/grow-trees.ts",
      "system/libc.ts",
      ...files,
    ],
    packages: ["bun", "bun:sqlite", "node:", "postgres"],
  },
  copy: {
    mayUse: [
      "core",
      "ledger",
      "proofs",
      "damage",
      "store",
      "system",
      "erasure/carry-out-offline.ts",
      "consumers/consumer-table.ts",
    ],
    packages: ["bun:sqlite", "node:"],
  },
  access: {
    mayUse: ["core", "ledger", "own-contexts", "proofs", "snapshots", "system/sha256.ts", "tasks/turns.ts"],
    packages: ["node:"],
  },
  backup: {
    mayUse: [
      "core",
      "ledger",
      "proofs",
      "damage",
      "copy",
      "own-contexts",
      "tasks",
      "access/records.ts",
      "erasure/carry-out-offline.ts",
      "store/data-directory.ts",
      "store/offline-store.ts",
      "system",
      "rpc",
      "gen",
    ],
    packages: [...connect, "aws4fetch", "node:"],
  },
  derived: {
    mayUse: [
      "core",
      "ledger",
      "tasks",
      "damage/verification-rows.ts",
      "erasure/derived-data.ts",
      "erasure/record-checks.ts",
      "system/in-lanes.ts",
    ],
    packages: none,
  },
  catalog: {
    mayUse: [
      "feedback",
      ...["core", "access", "conversations", "derived", "gen", "ledger", "prices", "search", "tasks"],
      ...["adapters/names.ts", "erasure/derived-data.ts", "store/end-of-prefix.ts", "system/in-lanes.ts"],
    ],
    packages: ["@bufbuild/protobuf", "@bufbuild/protobuf/", "node:"],
  },
  search: {
    mayUse: [
      "catalog",
      "prices",
      "core",
      "access",
      "derived",
      "adapters/names.ts",
      "conversations",
      "json-lines",
      "ledger",
      "tasks",
      "system/in-lanes.ts",
      "system/keep-within-memory.ts",
    ],
    packages: ["node:"],
  },
  prices: {
    mayUse: ["core", "access", "conversations", "gen", "ledger", "own-contexts", "search/steps", "tasks"],
    packages: ["@bufbuild/protobuf", "@pydantic/genai-prices"],
  },
  usage: {
    mayUse: ["core", "catalog", "conversations", "gen", "prices", "search"],
    packages: ["@bufbuild/protobuf"],
  },
  latest: { mayUse: ["core", "ledger", "search", "tasks/fair-queue.ts"], packages: none },
  causes: {
    mayUse: [
      "core",
      "access",
      "ledger",
      "search",
      "conversations",
      "gen",
      "derived/time-slices.ts",
      "system/in-lanes.ts",
      "tasks/turns.ts",
    ],
    packages: none,
  },
  conversations: {
    mayUse: [
      "feedback",
      "core",
      "gen",
      "access",
      "ledger",
      "tasks",
      "client",
      "proofs",
      "adapters",
      "catalog",
      "own-contexts",
      "prices",
      "search/documents",
      "search/scan",
      "search/text",
      "search/conversations/conversation-names.ts",
      "search/steps/step-rows.ts",
      "search/hit-reader.ts",
      "search/index-port.ts",
      "search/searcher.ts",
      "search/selection.ts",
      "erasure/erasures.ts",
      "erasure/context-schedule.ts",
      ...["erasure/complete-lists.ts", "erasure/future-times.ts", "erasure/retention.ts"],
      "system/in-lanes.ts",
      "system/sha256.ts",
    ],
    packages: ["@bufbuild/protobuf"],
  },
  feedback: {
    mayUse: [
      "core",
      "access",
      "client",
      "conversations",
      "gen",
      "ledger",
      "erasure/late-record-parts.ts",
      "otel",
      "rpc/large",
      "system/in-lanes.ts",
    ],
    packages: ["@bufbuild/protobuf"],
  },
  consumers: { mayUse: ["core", "access", "ledger", "tasks/fair-queue.ts"], packages: none },
  identity: { mayUse: ["core", "access", "tasks/read-all.ts"], packages: ["jose", "jose/", "node:"] },
  quotas: {
    mayUse: ["core", "access", "ledger", "own-contexts", "snapshots", "tasks/serial.ts"],
    packages: none,
  },
  groups: { mayUse: ["core", "ledger", "rpc", "gen", "tasks/release-on-abort.ts"], packages: connect },
  otel: {
    mayUse: [
      "feedback",
      "core",
      "access",
      "ledger",
      "rpc",
      "client/split-value.ts",
      "conversations/erasure",
      ...["conversations/formats/otel/span.ts", "conversations/twins/chat-name.ts"],
      "erasure/erasures.ts",
      "erasure/late-record-parts.ts",
      "system/in-lanes.ts",
      "tasks/serial.ts",
    ],
    packages: ["@bufbuild/protobuf/", "node:"],
  },
  // Tools reach the ledger through its client alone.
  mcp: {
    mayUse: [
      ...["core", "client", "conversations", "gen", "hash", "tasks", ...files],
      ...["rpc/byte-budget.ts", "rpc/connect-error.ts", "rpc/large/large-message.ts"],
      ...["store/data-directory.ts", "store/directory-lock.ts", "store/sqlite-failure.ts"],
    ],
    packages: ["@modelcontextprotocol/", "node:"],
  },
  witness: {
    mayUse: [
      "core",
      "ledger",
      "own-contexts",
      "proofs",
      "tasks",
      "rpc/exposition.ts",
      "system/in-lanes.ts",
      ...files,
    ],
    packages: ["node:"],
  },
  console: { mayUse: none, packages: ["@bufbuild/protobuf", "@bufbuild/protobuf/", "node:path"] },
  http2: { mayUse: ["core"], packages: ["node:"] },
  rpc: {
    mayUse: [
      "feedback",
      "otel/late-records.ts",
      "otel/receive.ts",
      "system/installation.ts",
      "system/libc.ts",
      "tasks/release-on-abort.ts",
      "tasks/within.ts",
      "mcp/http.ts",
      "witness/witness-answer.ts",
      "client/conversations.ts",
      "client/erasure-report.ts",
      "client/export-report.ts",
      "catalog",
      "causes",
      "conversations",
      "consumers",
      "latest",
      "prices",
      "search",
      "usage",
      "http2",
      "console",
      "core",
      "ledger",
      "proofs",
      "snapshots",
      "damage",
      "erasure",
      "gen",
      "json-lines",
      "access",
    ],
    packages: [
      ...connect,
      "@connectrpc/connect-node",
      "@zip.js/zip.js/lib/zip-core-custom.js",
      "hono",
      "hono/",
      "node:",
    ],
  },
  // Nobody but server/ uses it.
  cluster: {
    mayUse: [
      ...["core", "config.ts", "ledger", "proofs", "snapshots", "damage", "store", "groups", "rpc"],
      ...["erasure", "system", "supervisor", "access", "gen", "server/extension.ts", "server/repeatedly.ts"],
      "server/feature.ts",
      "consumers/consumer-table.ts",
      ...["search", "catalog", "derived"],
      "tasks",
    ],
    packages: [...connect, "bun:sqlite", "node:"],
  },
  client: {
    mayUse: ["core", "hash", "proofs", "gen", "tasks/or-aborted.ts"],
    packages: [...connect, "@connectrpc/connect-web"],
  },
  // Adapters reach the ledger through what the package exports, like any program. They share its helpers.
  adapters: {
    mayUse: [
      "client/index.ts",
      "client/addresses.ts",
      "client/entry.ts",
      "client/ledger-client.ts",
      "client/pause.ts",
      ...["errors", "hex", "json-scan", "limits", "same-bytes", "unless-thrown", "utf8"].map(
        (name) => `core/${name}.ts`,
      ),
    ],
    packages: ["@langchain/"],
  },
  demo: {
    mayUse: [
      "core",
      "config.ts",
      "adapters",
      "client/index.ts",
      "server/listening.ts",
      "server/server.ts",
      "system/system-clock.ts",
    ],
    packages: ["node:"],
  },
  // The flags of serve and config are the table of settings, which itself uses core alone.
  cli: {
    mayUse: [
      "feedback/text.ts",
      "core",
      "client",
      "proofs",
      "gen",
      "json-lines",
      "config.ts",
      "config",
      "conversations",
      "copy/copy-ledger.ts",
      "access/scopes.ts",
      "backup/backup-tools.ts",
      "search/scan/output",
      "search/documents/step-fields.ts",
      "adapters/claude-agent/transcript.ts",
      "adapters/names.ts",
      "adapters/text.ts",
      "demo/demo.ts",
      "mcp/local-memory.ts",
      "mcp/stdio.ts",
      // import reads OTLP as the receiver does, also in a dry run.
      "otel/bounds.ts",
      "otel/count-headers.ts",
      "otel/from-json.ts",
      "otel/layout.ts",
      "otel/message.ts",
      "otel/schema.ts",
      "system/in-lanes.ts",
      "system/memory-directory.ts",
      "tasks/or-aborted.ts",
      "tasks/read-all.ts",
      ...files,
    ],
    // proto/ is the project's own folder: the executable carries the text of its files.
    packages: [
      ...connect,
      "@connectrpc/connect-node",
      "@zip.js/zip.js/lib/zip-core-custom.js",
      "bun:sqlite",
      "commander",
      "csv-parse",
      "csv-parse/sync",
      "node:",
      "proto/",
    ],
  },
  config: { mayUse: ["core", "proofs/tlog"], packages: none },
  server: {
    mayUse: [
      "feedback",
      "catalog",
      ...["identity", "consumers", "quotas", "witness", "tasks", "own-contexts", "mcp/memory-address.ts"],
      ...["core", "config.ts", "hash", "ledger", "proofs", "snapshots", "damage", "store", "groups", "rpc"],
      ...["erasure", "system", "supervisor", "access", "backup/server", "cluster", "derived", "search"],
      "causes",
      "conversations",
      "prices",
    ],
    packages: ["node:"],
  },
};

/** main.ts puts the parts together; only what is generated is none of its business. */
const composition: Rule = {
  mayUse: [...Object.keys(rules), "config.ts"],
  packages: ["node:"],
};

/** Files with more freedom than their folder, or less. */
const exceptions: Readonly<Record<string, (reference: string) => boolean>> = {
  "src/client": (reference) => !reference.startsWith("src/hash/native.ts"),
  "src/conversations/formats": (reference) => !reference.startsWith("src/search/"),
};

const sources = await readSources("src");

describe("imports stay within the table", () => {
  for (const folder of [...Object.keys(rules), "main.ts", "config.ts"]) {
    test(`src/${folder}`, () => {
      const own = sources.filter(({ path }) => path === `src/${folder}` || path.startsWith(`src/${folder}/`));
      expect(own.flatMap(({ path, text }) => violations(path, text))).toEqual([]);
    });
  }

  test("every file of src belongs to a row of the table", () => {
    const known = new Set([...Object.keys(rules), "main.ts", "config.ts"]);
    expect(sources.map(({ path }) => path).filter((path) => !known.has(path.split("/")[1] ?? ""))).toEqual(
      [],
    );
  });
});

describe("the check itself sees", () => {
  test.each([
    ["a value import", "src/core/a.ts", 'import { b } from "../ledger/b.ts";'],
    ["a type import", "src/core/a.ts", 'import type { B } from "../ledger/b.ts";'],
    ["an import of several lines", "src/core/a.ts", 'import {\n  b,\n} from "../ledger/b.ts";'],
    ["an export from", "src/core/a.ts", 'export { b } from "../ledger/b.ts";'],
    ["an import for its effects", "src/core/a.ts", 'import "../ledger/b.ts";'],
    ["a dynamic import", "src/core/a.ts", 'const b = await import("../ledger/b.ts");'],
    ["the type of a dynamic import", "src/core/a.ts", 'type B = import("../ledger/b.ts").B;'],
    ["the URL of a worker", "src/core/a.ts", 'new Worker(new URL("../store/w.ts", import.meta.url));'],
    ["a built-in module", "src/core/a.ts", 'import { readFile } from "node:fs";'],
    ["a package", "src/core/a.ts", 'import { Hono } from "hono";'],
    ["more of the ledger than its ports", "src/store/a.ts", 'import { b } from "../ledger/appender.ts";'],
    [
      "the search in a format",
      "src/conversations/formats/a.ts",
      'import { b } from "../../search/documents/b.ts";',
    ],
    ["native hashing in the client", "src/client/a.ts", 'import { b } from "../hash/native.ts";'],
  ])("%s", (_, path, text) => {
    expect(violations(path, text)).toHaveLength(1);
  });

  test("no violation in a comment", () => {
    expect(
      violations("src/core/a.ts", '/**\n * import { b } from "../ledger/b.ts";\n */\n// import "hono"'),
    ).toEqual([]);
  });
});

/** Words that bring in time, chance, input and output, or another turn of the event loop. */
const world =
  /\b(?:Date(?!\(\w)|setTimeout|setInterval|setImmediate|queueMicrotask|performance|process|Bun|globalThis|fetch|console|crypto|WebSocket|Worker)\b|\bMath\.random\b/;
const turns = /\b(?:async|await|Promise)\b/;

describe("pure folders", () => {
  test.each([
    ...["src/core", "src/proofs/merkle", "src/proofs/tlog", "src/snapshots/format", "src/groups/groups.ts"],
    ...["src/cluster/rules", "src/cluster/swim", "src/search/text", "src/search/documents"],
    "src/conversations/formats",
  ])("%s is synchronous and takes its world as arguments", (folder) => {
    const found = sources.filter(
      // Where it is said what the world offers.
      ({ path, code }) =>
        path.startsWith(folder) && path !== "src/core/ports.ts" && (world.test(code) || turns.test(code)),
    );
    expect(found.map(({ path }) => path)).toEqual([]);
  });

  test("src/ledger takes time, chance and storage through its ports", () => {
    const found = sources.filter(({ path, code }) => path.startsWith("src/ledger/") && world.test(code));
    expect(found.map(({ path }) => path)).toEqual([]);
  });

  test.each([
    ["const now = Date.now();", true],
    ["const now = new Date();", true],
    ["const then = new Date(ms);", false],
    ["const x = Math.random();", true],
    ["const text = `${Date.now()}`;", true],
    ["// Date and process", false],
    ['const text = "the Date of a process";', false],
    ["const text = `the Date of a process ${id}`;", false],
    ["const pattern = /process/;", false],
  ])("%p: %p", (text, isWorld) => {
    expect(world.test(codeOf(text))).toBe(isWorld);
  });
});

test("only the two files that plug the cluster in refer to it", async () => {
  const found = [...sources, ...(await readSources("console"))].filter(
    ({ path, text }) =>
      !path.startsWith("src/cluster/") &&
      resolvedReferences(path, text).some((reference) => reference.startsWith("src/cluster/")),
  );
  expect(found.map(({ path }) => path).toSorted()).toEqual([
    "src/server/plugged.ts",
    "src/server/store-writer.ts",
  ]);
});

test("architecture.md names every folder of src, and no other", async () => {
  const page = await Bun.file(`${import.meta.dir}/../../docs/internals/architecture.md`).text();
  const named = page.match(/(?<=^ {2})[\w-]+(?=\/ )/gm);
  expect(new Set(named)).toEqual(new Set([...Object.keys(rules), "gen"]));
});

test("only main.ts reads the process", () => {
  const found = sources.filter(
    ({ path, code }) => path !== "src/main.ts" && /\bprocess\.(?:env|argv|exit|on)\b/.test(code),
  );
  expect(found.map(({ path }) => path)).toEqual([]);
});

test("the client uses nothing that browsers do not have", () => {
  const found = sources.filter(
    ({ path, code }) => path.startsWith("src/client/") && /\b(?:Bun|process|Buffer)\b/.test(code),
  );
  // These look whether the runtime has the modules of Node, and a proxy in its environment.
  expect(found.map(({ path }) => path)).toEqual(["src/client/node-modules.ts", "src/client/unreachable.ts"]);
});

test("help and completion load no schemas of messages", () => {
  const texts = new Map(sources.map(({ path, text }) => [path, text]));
  const commands = [...texts.keys()].filter((path) => path.startsWith("src/cli/commands/"));
  const loaded = new Set(["src/main.ts", ...commands]);
  const transpiler = new Bun.Transpiler({ loader: "ts" });
  // What is added on the way is visited too.
  for (const path of loaded)
    for (const { kind, path: name } of transpiler.scanImports(texts.get(path) ?? ""))
      if (kind === "import-statement")
        loaded.add(name.startsWith(".") ? posix.join(posix.dirname(path), name) : name);
  expect(loaded).toContain("src/cli/session.ts");
  expect([...loaded].filter((name) => /^src\/gen\/|^@(?:bufbuild|connectrpc)\//.test(name))).toEqual([]);
});

function violations(path: string, text: string): string[] {
  const top = path.split("/")[1] ?? "";
  const rule =
    rules[top] ?? (top === "config.ts" ? { mayUse: ["core", "config"], packages: none } : composition);
  const forbids = Object.entries(exceptions).find(([prefix]) => path.startsWith(`${prefix}/`))?.[1];
  return resolvedReferences(path, text)
    .filter((reference) => !allowed(reference, top, rule) || forbids?.(reference) === false)
    .map((reference) => `${path} uses ${reference}`);
}

function resolvedReferences(path: string, text: string): string[] {
  return referencesOf(text).map((reference) =>
    reference.startsWith(".") ? posix.join(posix.dirname(path), reference) : reference,
  );
}

function allowed(reference: string, top: string, rule: Rule): boolean {
  if (!reference.startsWith("src/")) {
    return rule.packages.some(
      (name) => reference === name || (/[/:]$/.test(name) && reference.startsWith(name)),
    );
  }
  const inside = reference.slice("src/".length);
  return [top, everywhere, ...rule.mayUse].some(
    (target) => inside === target || inside.startsWith(`${target}/`),
  );
}
