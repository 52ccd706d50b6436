/**
 * The packages as users have them: packed, installed from their files with Node alone, and used from there.
 *
 * @module
 */

import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { cp, readdir, rename, rm, symlink } from "node:fs/promises";
import { clientPackageFiles, clientPackageName } from "../../scripts/release/client-package.ts";
import { mainPackageFiles, writeNpmTarball } from "../../scripts/release/npm-package.ts";
import { writePlatformPackage } from "../../scripts/steps/platform-package.ts";
import { bun, projectRoot } from "../../scripts/steps/project.ts";
import { capture, outputOf } from "../../scripts/steps/run.ts";
import { readStamp } from "../../scripts/steps/stamp.ts";
import { openLoopbackNetwork } from "../../scripts/trials/world/loopback-network.ts";
import { connectAsPrinted } from "../adapters/mcp/hosts.ts";
import { runInChromium, runtimes } from "../client/verified-runtimes.ts";
import { expectFrozenVerdicts } from "../released/frozen-verdicts.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { toolMessage } from "../support/mcp-call.ts";
import { builtExecutable } from "../support/built-executable.ts";
import { isReleaseTier, releaseTest, withRepeats } from "../support/release-tier.ts";
import { copyProject, install, type Installed, installedBytes, packProject } from "./installed.ts";
import { type Program, start } from "./programs.ts";

setDefaultTimeout(600_000);

const hasNpm = ["node", "npm", "npx", "git"].every((name) => Bun.which(name) !== null);
/** What else the package is used with in the release tier. Not a part of the project: they are large, and only these tests need them. */
const tools =
  hasNpm && isReleaseTier
    ? await install("deno@2.9.10", "esbuild@0.28.2", "typescript@5.9.3", "@types/node@26.6.13").catch(
        () => undefined,
      )
    : undefined;
afterAll(() => tools?.[Symbol.dispose]());
/** The program itself: the command of its package does not hand signals on. */
const [deno] = tools
  ? new Bun.Glob("node_modules/@deno/*/deno{,.exe}").scanSync({ cwd: tools.folder, absolute: true })
  : [];

const { place } = await openLoopbackNetwork(1);
const { host, httpPort, grpcPort } = place(0);
const url = `http://${host}:${httpPort}`;

function serve(installed: Installed, ...flags: readonly string[]): Promise<Program> {
  return serveThrough(["npx", "--no-install", "converge-ledger"], installed, flags);
}

function expectFrozenReaders({ folder, env }: Installed): Promise<void> {
  return expectFrozenVerdicts(["npx", "--no-install", "converge-ledger"], { cwd: folder, env });
}

async function serveThrough(
  launcher: readonly string[],
  installed: Installed,
  flags: readonly string[] = [],
): Promise<Program> {
  const listeners = `--http ${host}:${httpPort} --grpc ${host}:${grpcPort} --log-level error`.split(" ");
  const server = start(installed, [...launcher, "serve", ...listeners, ...flags]);
  await server.next(/^ready in/);
  return server;
}

describe.skipIf(!hasNpm)("the package (needs node, npm and git)", () => {
  const directory = temporaryDirectory();
  const copy = `${directory.path}/project`;
  let file = "";
  let installed: Installed;

  beforeAll(async () => {
    const files = await mainPackageFiles(await readStamp());
    file = await writeNpmTarball({
      name: "converge-ledger",
      files,
      modified: new Date(0),
      folder: directory.path,
    });
    installed = await install(file);
    await cp(`${projectRoot}/examples`, installed.folder, { recursive: true });
  });
  afterAll(() => {
    installed[Symbol.dispose]();
    directory[Symbol.dispose]();
  });

  test("has the launcher, the server, the client and the manual, and no other kind of file", async () => {
    const patterns = [
      "{CHANGELOG.md,LICENSE,README.md,THIRD-PARTY-LICENSES,llms.txt,package.json}",
      "bin/*.{js,json,toml}",
      "bin/server/{main.ts,**/*-entry.ts,server/store-writer.ts,*.js}",
      "deploy/**",
      "docs/{**/*.md,benchmarks.json,images/*.{png,svg}}",
      "examples/**/*.{css,csv,html,js,jsx,md,mjs,npmignore,py}",
      "lib/**/*.{js,d.ts}",
      "proto/**/*.proto",
    ];
    const paths = (await outputOf(["tar", "-tzf", file])).split("\n").filter((path) => /[^/]$/.test(path));
    const kinds = paths.map(
      (path) => patterns.find((each) => new Bun.Glob(`package/${each}`).match(path)) ?? path,
    );
    expect(new Set(kinds)).toEqual(new Set(patterns));
    expect(paths.filter((path) => path.includes("/node_modules/"))).toEqual([]);
  });

  test("installs at most 180 MB with Bun", () => {
    expect(installedBytes(installed)).toBeLessThanOrEqual(180_000_000);
  });

  test("is there for import and require", async () => {
    const program = `
      const { createLedgerClient } = require("converge-ledger");
      const { createVerifiedClient } = require("converge-ledger/verified");
      import("converge-ledger").then((imported) =>
        console.log(imported.createLedgerClient === createLedgerClient, typeof createVerifiedClient));`;
    expect(await installed.run("node", "--eval", program)).toBe("true function\n");
  });

  test("npx converge-ledger mcp remembers in the home directory", async () => {
    const input = Buffer.from(toolMessage("remember", { text: "packed" }));
    const answer: unknown = await Bun.$`npx --no-install converge-ledger mcp < ${input}`
      .cwd(installed.folder)
      .env(installed.env)
      .json();
    expect(answer).toHaveProperty("result");
    expect(
      await installed.run("npx", "--no-install", "converge-ledger", "memory", "get", "memory"),
    ).toContain("packed");
  });

  test("prints a page of the manual", async () => {
    const page = await installed.run("npx", "--no-install", "converge-ledger", "help", "guide/erasure");
    expect(page).toStartWith("# Erasure\n");
  });

  test("has the frozen readers", () => expectFrozenReaders(installed));

  test("a host starts it from the setting that it prints", async () => {
    const printed = await installed.run("npx", "--no-install", "converge-ledger", "mcp", "--print-config");
    expect(printed).toContain("node_modules/converge-ledger/bin/converge-ledger.js");
    using home = temporaryDirectory();
    await using mcp = await connectAsPrinted(printed, home.path);
    await mcp.call("remember", { text: "installed" });
    expect((await mcp.call("recall")).entries).toMatchObject([{ text: "installed" }]);
  });

  test("an agent goes on through a restart of the server, and remembers through its own", async () => {
    const agent = ["node", "agent.mjs"] as const;
    const address = { LEDGER_URL: url };
    const first = await serve(installed);
    await using running = start(installed, agent, address);
    await running.next(/^I remember nothing yet/);
    await running.next(/^step 2:/);
    await first.stop();
    await using _ = await serve(installed);
    await running.next(/^step 4:/);
    await running.stop();
    await using again = start(installed, agent, address);
    const remembered = Number(/step (\d+)/.exec(await again.next(/^I remember step/))?.[1]);
    expect(remembered).toBeGreaterThanOrEqual(4);
    await again.next(new RegExp(`^step ${remembered + 1}:`));
  });

  test.each(["npx --no-install converge-ledger", "node node_modules/converge-ledger/bin/converge-ledger.js"])(
    "the server ends with a launcher that is killed: %s",
    async (launcher) => {
      await using server = await serveThrough(launcher.split(" "), installed);
      await server.stop("SIGKILL");
      expect(await fetch(`${url}/healthz`).catch(() => "gone")).toBe("gone");
    },
  );

  test("serves the console", async () => {
    await using _ = await serve(installed);
    expect(await (await fetch(`${url}/console/verify`)).text()).toContain("Verify evidence");
  });

  releaseTest("two agents follow each other", async () => {
    await using _ = await serve(installed);
    await using agents = start(installed, ["node", "two-agents.mjs"], { LEDGER_URL: url });
    await agents.next(/^pupil: I read "Well done!"/);
  });

  const others = [
    { name: "Bun", command: [bun], isThere: true },
    {
      name: "Deno (needs the npm package deno)",
      command: [deno ?? "deno", "run", "--allow-net", "--allow-env"],
      isThere: deno !== undefined,
    },
  ];
  for (const { name, command, isThere } of isReleaseTier ? others : [])
    test.skipIf(!isThere)(`the agent runs in ${name}`, async () => {
      await using _ = await serve(installed);
      await using agent = start(installed, [...command, "agent.mjs"], { LEDGER_URL: url });
      await agent.next(/^step \d+:/);
    });

  releaseTest.skipIf(tools === undefined || !runtimes.chromium)(
    "a page appends and follows (needs the npm package esbuild, and chromium)",
    async () => {
      const esbuild = `${tools?.folder}/node_modules/.bin/esbuild`;
      const script = await installed.run(esbuild, "browser/page.mjs", "--bundle", "--format=esm");
      const shown = Promise.withResolvers<string>();
      using page = Bun.serve({
        ...{ hostname: "127.0.0.1", port: 0 },
        routes: {
          "/": async () =>
            html(`${await Bun.file(`${installed.folder}/browser/index.html`).text()}${visitor}`),
          "/page.mjs": () => new Response(script, { headers: { "content-type": "text/javascript" } }),
          "/shown": async (request) => {
            shown.resolve(await request.text());
            return new Response();
          },
        },
      });
      await using _ = await serve(installed, "--cors-origin", page.url.origin);
      expect(await runInChromium(`${page.url.href}?ledger=${url}`, shown.promise)).toEndWith(" buy milk");
    },
  );

  test("an installed executable takes the place of the server on Bun", async () => {
    const folder = `${installed.folder}/node_modules/@converge-ledger/${process.platform}-${process.arch}`;
    const target = `${process.platform === "win32" ? "windows" : process.platform}-${process.arch}`;
    await writePlatformPackage({ version: "9.9.9" }, { target, file: await builtExecutable(), folder });
    const manifest = (await Bun.file(`${folder}/package.json`).json()) as Record<string, unknown>;
    expect(manifest).toMatchObject({ version: "9.9.9", os: [process.platform], cpu: [process.arch] });
    const withoutBun = `${installed.folder}/node_modules/bun`;
    await rename(withoutBun, `${withoutBun}-away`);
    expect(await installed.run("npx", "--no-install", "converge-ledger", "--version")).toContain(
      "converge-ledger ",
    );
    await Promise.all([rm(folder, { recursive: true }), rename(`${withoutBun}-away`, withoutBun)]);
  });

  const compilers = {
    "5.9": `${tools?.folder}/node_modules/typescript/bin/tsc`,
    "of this project": `${projectRoot}/node_modules/typescript/bin/tsc`,
  } as const;
  const typeChecks = withRepeats(
    [["of this project", "nodenext", "nodenext"]],
    [
      ["5.9", "node16", "node16"],
      ["of this project", "esnext", "bundler"],
    ],
  );
  test.skipIf(isReleaseTier && tools === undefined).each(typeChecks)(
    "types are clean by TypeScript %s with module %s and moduleResolution %s",
    async (compiler, module, moduleResolution) => {
      const options = { module, moduleResolution, lib: ["es2022", "dom"], types: [] };
      expect(await typeErrors(installed, compilers[compiler], options)).toEqual([]);
    },
  );

  releaseTest.skipIf(tools === undefined)(
    "types need nothing without lib dom that those of Connect do not need",
    async () => {
      const typeRoots = [`${tools?.folder}/node_modules/@types`];
      const options = { module: "nodenext", lib: ["es2022"], types: ["node"], typeRoots };
      const errors = await typeErrors(installed, compilers["of this project"], options);
      const known = /^node_modules\/@connectrpc\/connect\/.*Cannot find name 'HeadersInit'/;
      expect(errors.filter((error) => !known.test(error))).toEqual([]);
    },
  );

  describe("the client's package", () => {
    let clientFile = "";
    /** Has it under the name of the main package, as the manual says. */
    let aliased: Installed;
    let server: Program;

    beforeAll(async () => {
      clientFile = await writeNpmTarball({
        name: clientPackageName,
        files: await clientPackageFiles(),
        modified: new Date(0),
        folder: directory.path,
      });
      aliased = await install(`converge-ledger@file:${clientFile}`);
      await cp(`${projectRoot}/examples`, aliased.folder, { recursive: true });
      server = await serve(installed);
    });
    afterAll(async () => {
      aliased[Symbol.dispose]();
      await server[Symbol.asyncDispose]();
    });

    test("installs at most 15 MB, without Bun, the server or a command", async () => {
      expect(installedBytes(aliased)).toBeLessThanOrEqual(15_000_000);
      const modules = `${aliased.folder}/node_modules`;
      expect(await readdir(modules)).not.toContainAnyValues(["bun", "@oven", ".bin"]);
      expect((await readdir(`${modules}/converge-ledger`)).toSorted()).toEqual([
        "LICENSE",
        "README.md",
        "lib",
        "package.json",
      ]);
    });

    test("has the exports and the optional frameworks of the main package", async () => {
      const [main, client] = await Promise.all(
        [installed, aliased].map(async ({ folder }) => {
          const path = `${folder}/node_modules/converge-ledger/package.json`;
          return (await Bun.file(path).json()) as Record<string, unknown>;
        }),
      );
      for (const field of ["version", "exports", "peerDependencies", "peerDependenciesMeta", "engines"])
        expect(client).toHaveProperty([field], main?.[field]);
    });

    test("runs an example of the manual unchanged", async () => {
      await using agent = start(aliased, ["node", "agent.mjs"], { LEDGER_URL: url });
      await agent.next(/^step \d+:/);
    });

    test("like the main package, has the services for a stock Connect client", async () => {
      for (const [contextId, { run }] of Object.entries({ installed, aliased }))
        expect(await run("node", "--input-type=module", "--eval", ownClient, contextId)).toBe(
          "1n 1n CONTEXT_NOT_FOUND\n",
        );
    });

    test("has clean types", async () => {
      const options = { module: "nodenext", lib: ["es2022", "dom"], types: [] };
      expect(await typeErrors(aliased, compilers["of this project"], options)).toEqual([]);
    });

    test("under its own name, verifies what it appends, and loads every adapter", async () => {
      using named = await install(clientFile);
      // The adapter for LangGraph extends classes of its framework.
      await symlink(`${projectRoot}/node_modules/@langchain`, `${named.folder}/node_modules/@langchain`);
      const command = ["node", "node_modules/converge-ledger/bin/converge-ledger.js"];
      await installed.run(...command, "append", "small", "notes", "first", "--url", url);
      const keys = await installed.run(...command, "key", "small", "--url", url);
      expect(await named.run("node", "--input-type=module", "--eval", byOwnName, keys)).toBe(
        "notes\nfacts\n",
      );
    });
  });

  releaseTest.each([
    ["what npm takes from a git address", "git"],
    ["what npm pack makes", "packed"],
  ] as const)("%s serves, too", async (_name, kind) => {
    await copyProject(`${copy}-${kind}`);
    using other = await install(await packProject(`${copy}-${kind}`, kind));
    const sources = Bun.file(`${other.folder}/node_modules/converge-ledger/src/main.ts`);
    expect(await sources.exists()).toBe(kind === "git");
    await expectFrozenReaders(other);
    await cp(`${projectRoot}/examples`, other.folder, { recursive: true });
    await using _ = await serve(other);
    expect(await (await fetch(`${url}/console/verify`)).text()).toContain("Verify evidence");
    await using agent = start(other, ["node", "agent.mjs"], { LEDGER_URL: url });
    await agent.next(/^step \d+:/);
  });
});

/** Takes the server's public keys as its argument. */
const byOwnName = `
import { createLedgerClient } from "@converge-ledger/client";
import { createVerifiedClient, loadPortableHasher } from "@converge-ledger/client/verified";
import "@converge-ledger/client/ai-sdk";
import "@converge-ledger/client/ai-sdk/page";
import "@converge-ledger/client/claude-agent";
import "@converge-ledger/client/langgraph";
import "@converge-ledger/client/openai-agents";

const ledger = createLedgerClient({ url: "${url}" });
await ledger.append("small", "facts", "second");
const keys = process.argv[1].trim().split("\\n");
const verified = createVerifiedClient(ledger, { keys, hasher: await loadPortableHasher() });
for await (const entry of verified.read("small")) console.log(entry.key);
`;

/** Takes a new context's id as its argument. */
const ownClient = `
import { create } from "@bufbuild/protobuf";
import { createClient } from "@connectrpc/connect";
import { createConnectTransport } from "@connectrpc/connect-web";
import { AppendRequestSchema, ContextService, ErrorInfoSchema, LedgerService } from "converge-ledger/services";

const transport = createConnectTransport({ baseUrl: "${url}" });
const contexts = createClient(ContextService, transport);
const contextId = process.argv[1];
const missing = await createClient(LedgerService, transport).getContext({ contextId }).catch((error) => error);
const { entry } = await contexts.append(create(AppendRequestSchema, { contextId, key: "facts" }));
const { entries } = await contexts.get({ contextId });
console.log(entry.sequence, entries[0].sequence, missing.findDetails(ErrorInfoSchema)[0].reason);
`;

/** What a visitor of the page does, and tells of what it shows. */
const visitor = `<script type="module">
  const list = document.querySelector("ul");
  new MutationObserver(() => fetch("/shown", { method: "POST", body: list.firstChild.textContent })).observe(list, { childList: true });
  document.querySelector("input").value = "buy milk";
  document.querySelector("form").requestSubmit();
</script>`;

function html(text: string): Response {
  return new Response(text, { headers: { "content-type": "text/html" } });
}

const typed = `
import { createLedgerClient, type LedgerEntry, readFailure } from "converge-ledger";
import { createVerifiedClient, verifyEvidence } from "converge-ledger/verified";
import { createClient } from "@connectrpc/connect";
import { createConnectTransport } from "@connectrpc/connect-web";
import { ContextService, type GetResponse } from "converge-ledger/services";

const contexts = createClient(ContextService, createConnectTransport({ baseUrl: "" }));
export const page: GetResponse = await contexts.get({ contextId: "demo" });
// @ts-expect-error -- the request has no such field
await contexts.get({ context: "demo" });

const ledger = createLedgerClient({ url: "http://127.0.0.1:8080", backoff: { firstMs: 50, maxMs: 500 } });
const { entry } = await ledger.append("demo", "facts", { any: "json" });
const same: LedgerEntry = entry;
export const text: string = same.json<{ any: string }>().any;
export const others = [readFailure, createVerifiedClient, verifyEvidence];
`;

/** Returns what tsc says of a program that uses the package, the types of all packages checked. */
async function typeErrors(installed: Installed, tsc: string, options: object): Promise<string[]> {
  const compilerOptions = { target: "es2022", strict: true, noEmit: true, skipLibCheck: false, ...options };
  await Bun.write(`${installed.folder}/typed.mts`, typed);
  const settings = `${installed.folder}/tsconfig.json`;
  await Bun.write(settings, JSON.stringify({ compilerOptions, files: ["typed.mts"] }));
  const { report } = await capture(["node", tsc, "--pretty", "false", "--project", settings], {
    cwd: installed.folder,
  });
  return report.split("\n").filter((line) => line.includes("error TS"));
}
