// The previous release serves what this checkout's adapters have stored, and its own adapters read and continue that.
import { afterAll, beforeAll, expect, setDefaultTimeout, test } from "bun:test";
import { bodyOf, rpc, type Target } from "../../../scripts/record-release/calls.ts";
import { type Release, stop } from "../../../scripts/record-release/release.ts";
import { bun, projectRoot } from "../../../scripts/steps/project.ts";
import { outputOf } from "../../../scripts/steps/run.ts";
import { createLedgerClient } from "../../../src/client/index.ts";
import { latestSequences, type Results } from "../../adapters/released/observe.ts";
import type { ServerProcess } from "../../support/server-process.ts";
import { until } from "../../support/until.ts";
import { readJson } from "../releases.ts";
import { current, previous } from "./releases.ts";
import { describeWaysBack } from "./ways-back.ts";

// The scenarios store and index values of several megabytes.
const patienceMs = 300_000;
setDefaultTimeout(patienceMs);

/** Runs a step of the scenarios that `version` has. */
async function runStep(
  release: Release,
  step: string,
  version: string,
  { url }: Target,
  folder: string,
): Promise<Results> {
  const [script, output] = [
    `${projectRoot}/scripts/record-release/adapters/run-step.ts`,
    `${folder}/results.json`,
  ];
  await outputOf([bun, script, release.checkout, release.executable, step, version, url, output]);
  return readJson(output) as Results;
}

async function untilSearchable(server: Target): Promise<void> {
  const isIndexed = async (): Promise<boolean> =>
    (await bodyOf<string>(server, { path: "/metrics" })).includes(
      "\nconverge_ledger_search_index_lag_entries 0\n",
    );
  await until("the index has every entry", isIndexed, patienceMs);
}

/** Returns the size and root of every context but the server's own. */
async function treeHeads(server: Target): Promise<unknown[]> {
  const contextIds = [...(await latestSequences(createLedgerClient({ url: server.url }))).keys()];
  return await Promise.all(
    contextIds
      .filter((contextId) => !contextId.startsWith("converge-ledger/"))
      .map(async (contextId) => [
        contextId,
        await bodyOf(server, rpc("IntegrityService/GetTreeHead", { contextId })),
      ]),
  );
}

async function conversations({ url }: Target): Promise<unknown[]> {
  const listed = await createLedgerClient({ url }).conversations({ limit: Infinity });
  return listed.conversations.map(({ id, source, turns }) => JSON.stringify([id, source, turns])).toSorted();
}

describeWaysBack("the adapters' data", {
  async write({ data, storeFlags }, folder, backUp) {
    await using server = await current.serve(data, storeFlags);
    const results = await runStep(current, "write", previous.version, server, folder);
    await current.run(["append", "facts", "host", "The database runs on alder."], server);
    await current.run(["append", "facts", "host", "It has moved to birch.", "--cause", "facts@1"], server);
    await untilSearchable(server);
    const written = { results, heads: await treeHeads(server), conversations: await conversations(server) };
    await backUp(server);
    await stop(server);
    return written;
  },

  tests(ledger) {
    const stack = new AsyncDisposableStack();
    let server: ServerProcess;

    async function serve(release: Release): Promise<void> {
      const { data, storeFlags } = ledger().storage;
      server = stack.use(await release.serve(data, storeFlags));
      await untilSearchable(server);
    }

    beforeAll(() => serve(previous));
    afterAll(() => stack.disposeAsync());

    test("every context has the same size and root", async () => {
      expect(ledger().written.heads).not.toBeEmpty();
      expect(await treeHeads(server)).toEqual(ledger().written.heads);
    });

    test("its adapters read what this checkout's adapters read", async () => {
      const { folder, written } = ledger();
      expect(await runStep(previous, "read", previous.version, server, folder)).toEqual(written.results);
    });

    test("another upgrade brings back the conversations and corrections", async () => {
      await stop(server);
      expect(server.stderr()).not.toContain('"level":"error"');
      await serve(current);
      expect(ledger().written.conversations).not.toBeEmpty();
      expect(await conversations(server)).toEqual(ledger().written.conversations);
      expect(await current.run(["search", "alder", "--current"], server)).toContain("birch");
      await stop(server);
    });

    test("its adapters continue what this checkout's adapters began", async () => {
      await serve(previous);
      const { folder, written, storage } = ledger();
      expect(Object.keys(await runStep(previous, "resume", previous.version, server, folder))).toEqual(
        Object.keys(written.results),
      );
      await stop(server);
      await previous.run(["verify", ...storage.verifyFlags]);
    });
  },
});
