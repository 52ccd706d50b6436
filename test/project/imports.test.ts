/**
 * The import rules of docs/internals/architecture.md. `import type` counts like any other import.
 *
 * @module
 */

import { describe, expect, test } from "bun:test";
import { readdirSync } from "node:fs";
import { posix } from "node:path";
import { projectRoot } from "../../scripts/steps/project.ts";
import { codeOf, readSources, referencesOf } from "../support/source-files.ts";

/** Each layer imports only from itself and from the layers before it. */
const layers = [
  "gen",
  "core",
  "hash",
  "system",
  "client",
  "adapters",
  "record",
  "readers",
  "indexes",
  "answers",
  "api",
  "cluster",
  "server",
  "cli",
  "main.ts",
];

/** The files and folders that may import each package and its modules, as globs from src/. */
const packageUsers: Readonly<Record<string, string>> = {
  "@bufbuild/protobuf":
    "{client,record/backup,readers,indexes/catalog,answers,api/{console,otel,rpc},cluster,cli}",
  "@connectrpc/connect": "{client,record/backup,api/rpc,cluster,cli}",
  "@connectrpc/connect-node": "{api/rpc,cli}",
  "@connectrpc/connect-web": "client",
  "@langchain": "adapters",
  "@modelcontextprotocol": "api/mcp",
  "@zip.js/zip.js/lib/zip-core-custom.js": "{api/rpc,cli}",
  aws4fetch: "record/backup",
  bun: "record/store",
  "bun:ffi": "system/*.ts",
  "bun:jsc": "system/*.ts",
  "bun:sqlite": "{record/{backup/values,copy,store},cluster,cli}",
  commander: "cli",
  "csv-parse": "cli",
  "hash-wasm": "hash",
  hono: "api/rpc",
  jose: "record/identity",
  "node:":
    "{system/*.ts,record/{access,backup,copy,identity,own-contexts,proofs,store,witness},indexes/search,api,cluster,server,cli,main.ts}",
  postgres: "record/store",
  // The project's own folder: the executable carries the text of its files.
  proto: "cli",
  // Likewise: the code of version 0.4.0.
  frozen: "answers/evidence/page-1.ts",
};

/** Folders that may use less than all layers below them, with all that they may use. Both are paths from src/. */
const narrowFolders: Readonly<Record<string, readonly string[]>> = {
  // The client runs in browsers too.
  client: ["gen", "core", "hash/portable.ts", "system/{in-lanes,tasks/or-aborted,tasks/serial}.ts"],
  // Adapters reach the ledger through what the package exports, like any program. They share its helpers.
  adapters: [
    "core/{backoff,defined,errors,hex,json-scan,label-list,labels,limits,metadata-labels,parsed-sentences,same-bytes,tidying,time-text,title,unless-thrown,user-vote,utf8}.ts",
    "system/{in-lanes,tasks/or-aborted,tasks/serial}.ts",
    "core/ui-message",
    "client/{addresses,checked-client,entry,index,json-text,ledger-client,long-numbers,option-rules,options,pause,read-pages,split-value}.ts",
  ],
  // The engines know the ports that they implement, and none of their callers.
  "record/store": [
    "core",
    "hash/merkle-core.ts",
    "system/{file-access,libc,make-data-directory,replace-file,tasks/same-turn,tasks/serial,tasks/share}.ts",
    "record/{consumers/consumer-table,groups/journal-port,ledger/store-port}.ts",
  ],
  // Tools reach the ledger through its client alone.
  "api/mcp": [
    "{gen,core,hash,system,client,readers}",
    "record/store/{data-directory,directory-lock,sqlite-failure}.ts",
    "api/rpc/{byte-budget,connect-error}.ts",
  ],
  // So do the commands, except those that work on files or start a server.
  cli: [
    "{gen,core,system,client,readers}",
    "adapters/{claude-agent/transcript,names,text}.ts",
    "record/{access/scopes.ts,backup/backup-tools.ts,copy/copy-ledger.ts,proofs}",
    "indexes/search/documents/step-fields.ts",
    "answers/{erasure,evidence,scan/output,senders/lack-headings.ts}",
    "api/mcp/{local-memory,stdio}.ts",
    // import reads OTLP as the receiver does, also in a dry run.
    "api/otel/{bounds,import-headers,from-json,layout,message,schema}.ts",
    // It loads a dump as snapshots.
    "{hash/load-hasher.ts,record/snapshots/format/snapshot-writer.ts}",
    "server/demo/demo.ts",
  ],
};

const sources = await readSources("src");

describe("imports follow the rules", () => {
  test.each(layers.filter((layer) => layer !== "gen"))("src/%s", (layer) => {
    const own = sources.filter(({ path }) => layerOf(path) === layer);
    expect(own).not.toBeEmpty();
    expect(own.flatMap(({ path, text }) => violations(path, text))).toEqual([]);
  });

  test("src has nothing but the layers", () => {
    const names = readdirSync(`${projectRoot}/src`).filter((name) => !name.startsWith("."));
    expect(names.toSorted()).toEqual(layers.toSorted());
  });
});

describe("the check itself sees", () => {
  test.each([
    ["a value import", "src/core/a.ts", 'import { b } from "../record/b.ts";'],
    ["a type import", "src/core/a.ts", 'import type { B } from "../record/b.ts";'],
    ["an import of several lines", "src/core/a.ts", 'import {\n  b,\n} from "../record/b.ts";'],
    ["an export from", "src/core/a.ts", 'export { b } from "../record/b.ts";'],
    ["an import for its effects", "src/core/a.ts", 'import "../record/b.ts";'],
    ["a dynamic import", "src/core/a.ts", 'const b = await import("../record/b.ts");'],
    ["the type of a dynamic import", "src/core/a.ts", 'type B = import("../record/b.ts").B;'],
    ["the URL of a worker", "src/core/a.ts", 'new Worker(new URL("../record/w.ts", import.meta.url));'],
    ["a built-in module", "src/core/a.ts", 'import { readFile } from "node:fs";'],
    ["a package", "src/core/a.ts", 'import { Hono } from "hono";'],
    [
      "more of the ledger than its ports",
      "src/record/store/a.ts",
      'import { b } from "../ledger/appender.ts";',
    ],
    [
      "the search in a format",
      "src/readers/formats/a.ts",
      'import { b } from "../../indexes/search/documents/b.ts";',
    ],
    ["native hashing in the client", "src/client/a.ts", 'import { b } from "../hash/load-hasher.ts";'],
  ])("%s", (_, path, text) => {
    expect(violations(path, text)).toHaveLength(1);
  });

  test("no violation in a comment", () => {
    expect(
      violations("src/core/a.ts", '/**\n * import { b } from "../record/b.ts";\n */\n// import "hono"'),
    ).toEqual([]);
  });
});

/** Words that bring in time, chance, input and output, or another turn of the event loop. */
const world =
  /\b(?:Date(?!\(\w)|setTimeout|setInterval|setImmediate|queueMicrotask|performance|process|Bun|globalThis|fetch|console|crypto|WebSocket|Worker)\b|\bMath\.random\b/;
const turns = /\b(?:async|await|Promise)\b/;

describe("pure folders", () => {
  test.each([
    ...["src/core", "src/record/snapshots/format", "src/record/groups/groups.ts"],
    ...["src/cluster/rules", "src/cluster/swim", "src/indexes/search/text", "src/indexes/search/documents"],
    "src/readers/formats",
  ])("%s is synchronous and takes its world as arguments", (folder) => {
    const found = sources.filter(
      // Where it is said what the world offers.
      ({ path, code }) =>
        path.startsWith(folder) && path !== "src/core/ports.ts" && (world.test(code) || turns.test(code)),
    );
    expect(found.map(({ path }) => path)).toEqual([]);
  });

  test("src/record/ledger takes time, chance and storage through its ports", () => {
    const found = sources.filter(
      ({ path, code }) => path.startsWith("src/record/ledger/") && world.test(code),
    );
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

test("architecture.md names the layers in their order, and every folder within a layer that has several", async () => {
  const page = await Bun.file(`${projectRoot}/docs/internals/architecture.md`).text();
  expect(page.match(/^[\w.]+(?=\/? {2,}\S)/gm)?.filter((name) => name !== "folder")).toEqual(layers);
  for (const layer of ["record", "readers", "indexes", "answers", "api"]) {
    const section = new RegExp(`^${layer}/ .*\\n(?: .*\\n)+`, "m").exec(page)?.[0] ?? "";
    const folders = readdirSync(`${projectRoot}/src/${layer}`).filter((name) => !name.includes("."));
    expect(section.match(/(?<=^ {2})[\w-]+(?=\/ )/gm)?.toSorted()).toEqual(folders.toSorted());
  }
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
  return resolvedReferences(path, text)
    .filter((reference) => !(reference.startsWith("src/") ? mayUseFile : mayUsePackage)(path, reference))
    .map((reference) => `${path} uses ${reference}`);
}

function resolvedReferences(path: string, text: string): string[] {
  return referencesOf(text).map((reference) =>
    reference.startsWith(".") ? posix.join(posix.dirname(path), reference) : reference,
  );
}

function mayUseFile(path: string, reference: string): boolean {
  if (layers.indexOf(layerOf(reference)) > layers.indexOf(layerOf(path))) return false;
  return Object.entries(narrowFolders).every(
    ([folder, usable]) =>
      !isWithin(path, folder) || [folder, ...usable].some((glob) => isWithin(reference, glob)),
  );
}

function mayUsePackage(path: string, reference: string): boolean {
  return Object.entries(packageUsers).some(
    ([name, users]) =>
      (reference === name || reference.startsWith(name.endsWith(":") ? name : `${name}/`)) &&
      isWithin(path, users),
  );
}

function layerOf(path: string): string {
  return path.split("/")[1] ?? "";
}

/** `glob` stands for files or folders of src. */
function isWithin(path: string, glob: string): boolean {
  return new Bun.Glob(`src/${glob}{,/**}`).match(path);
}
