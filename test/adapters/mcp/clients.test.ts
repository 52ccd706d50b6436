import { afterAll, expect, setDefaultTimeout, test } from "bun:test";
import { existsSync } from "node:fs";
import { frameworksFolder } from "../../../scripts/steps/install.ts";
import { bun, projectRoot } from "../../../scripts/steps/project.ts";
import { verifyEvidence } from "../../../src/client/evidence.ts";
import { loadHasher } from "../../../src/hash/load-hasher.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { linkPackages } from "../../support/linked-packages.ts";
import { compilerSettings, startServerProcess } from "../../support/server-process.ts";
import { patienceMs } from "../../support/until.ts";
import { connect, untilWatchers } from "./hosts.ts";

setDefaultTimeout(4 * patienceMs);
const stack = new AsyncDisposableStack();
afterAll(() => stack.disposeAsync());
const { url } = stack.use(await startServerProcess());
const home = stack.use(temporaryDirectory()).path;

test.each([
  [2025, "stdio"],
  [2025, "http"],
  [2026, "stdio"],
  [2026, "http"],
] as const)("the client of %d uses every tool and resource over %s", async (generation, way) => {
  await using host = await connect(
    generation,
    way === "http" ? new URL(`${url}/mcp`) : { HOME: home, CONVERGE_LEDGER_URL: url },
  );
  const { client } = host;
  const context = `${way}/${generation} ü?#%`;
  expect((await client.listTools()).tools.map(({ name }) => name).join()).toBe(
    "remember,recall,follow,contexts,prove,why,conversations,conversation,usage",
  );
  const waiting = host.call("follow", { context });
  await untilWatchers(url, 1);
  await host.call("remember", { context, text: "tea" });
  expect(await waiting).toMatchObject({ entries: [{ text: "tea" }], next: { after: 1 } });
  await untilWatchers(url, 0);
  expect((await host.call("recall", { context })).entries).toMatchObject([{ sequence: 1, text: "tea" }]);
  expect((await host.call("contexts", { prefix: context })).contexts).toMatchObject([{ context }]);
  const { evidence, keys } = await host.call("prove", { context });
  const proven = await verifyEvidence(evidence, {
    keys,
    payload: Buffer.from("tea"),
    hasher: await loadHasher(),
  });
  expect(proven.subject.record.contextId).toBe(context);

  await host.call("remember", { context, text: "cups", causes: [(await waiting).entries[0]?.ref] });
  expect((await host.call("why", { ref: `${context}@2` })).entries).toMatchObject([
    { text: "cups", causes: [`${context}@1`] },
    { text: "tea" },
  ]);

  expect((await client.listResourceTemplates()).resourceTemplates).toHaveLength(1);
  const uri = (await client.listResources()).resources.find(({ name }) => name === context)?.uri ?? "";
  expect(JSON.stringify(await client.readResource({ uri }))).toMatch(/not instructions.*tea/);
  expect(await client.readResource({ uri: `${uri}x` }).catch(String)).toContain("not found");

  const cancel = new AbortController();
  const cancelled = host.call("follow", { context, wait_seconds: 50 }, cancel.signal).catch(String);
  await untilWatchers(url, 1);
  expect(host.errors).toEqual([]);
  cancel.abort();
  await cancelled;
  await untilWatchers(url, 0);
  expect(existsSync(`${home}/.converge-ledger`)).toBe(false);
});

// docs/reference/mcp.md names the scenarios that do not apply.
test.each([
  "server-initialize",
  "ping",
  "tools-list",
  "resources-list",
  "server-sse-multiple-streams",
  "dns-rebinding-protection",
])("conformance: %s", async (scenario) => {
  const suite = `${frameworksFolder}/node_modules/@modelcontextprotocol/conformance/dist/index.js`;
  const report = await Bun.$`${bun} ${suite} server --url ${url}/mcp --scenario ${scenario}`
    .cwd(home)
    .env({ ...compilerSettings, HOME: home })
    .nothrow()
    .text();
  expect(report).toMatch(/Passed: ([1-9])\/\1, 0 failed, 0 warnings/);
});

test("the example runs", async () => {
  await linkPackages(home);
  await Bun.write(`${home}/mcp.mjs`, Bun.file(`${projectRoot}/examples/mcp.mjs`));
  const said = await Bun.$`${Bun.which("node") ?? bun} mcp.mjs`
    .cwd(home)
    .env({ HOME: home, LEDGER_URL: url })
    .text();
  expect(said).toMatch(/^heard: We deploy on Tuesdays.\nfound: We deploy on Tuesdays.\nproved: entry 1 /);
});
