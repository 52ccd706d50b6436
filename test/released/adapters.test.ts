// Today's JavaScript adapters on the data of each release, compared with what that release's adapters read and wrote.
import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import { dataFolder } from "../../scripts/record-release/recording.ts";
import { projectRoot } from "../../scripts/steps/project.ts";
import { outputOf } from "../../scripts/steps/run.ts";
import { sharedType } from "../../src/adapters/langgraph/shared-value.ts";
import { createLedgerClient } from "../../src/client/index.ts";
import { type Expected, latestSequences, observeRead, observeResume } from "../adapters/released/observe.ts";
import type { Setup } from "../adapters/released/scenario.ts";
import { scenarios } from "../adapters/released/scenarios.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { builtExecutable } from "../support/built-executable.ts";
import { startServerProcess } from "../support/server-process.ts";
import { versionsOfTier, versionsSince } from "./releases.ts";

const executable = await builtExecutable();
const timeoutMs = 120_000;

/** Releases have put the time, id and author of a dump's entry in its metadata. A copy has them as its own. */
const dumpedContext = "imported";

function withoutDumpedMetadata(observed: unknown): unknown {
  return JSON.parse(JSON.stringify(observed), (name, value: unknown) =>
    name === dumpedContext && Array.isArray(value)
      ? value.map(({ key, text }: { key: string; text: string }) => ({ key, text }))
      : value,
  );
}

for (const version of versionsOfTier(versionsSince("0.2.0"))) {
  const folder = `${dataFolder}/${version}/adapters`;
  const packed = await Bun.file(`${folder}/expected.json.gz`).bytes();
  const expected = JSON.parse(new TextDecoder().decode(Bun.gunzipSync(packed))) as Expected;

  describe(`the adapters' data of ${version}`, () => {
    const held = new AsyncDisposableStack();
    let today: Omit<Setup, "writer">;
    beforeAll(async () => {
      const data = `${held.use(temporaryDirectory()).path}/data`;
      await outputOf([executable, "restore", `${folder}/backup`, "--data", data]);
      const { url } = held.use(await startServerProcess({ data }));
      today = { checkout: projectRoot, executable, url, client: createLedgerClient({ url }) };
    }, timeoutMs);
    afterAll(() => held.disposeAsync());

    test("has the JavaScript scenarios that the release can run", () => {
      const runnable = Object.entries(scenarios).filter(
        ([, { since }]) => Bun.semver.order(since, version) <= 0,
      );
      expect(Object.keys(expected.javascript ?? {}).toSorted()).toEqual(
        runnable.map(([name]) => name).toSorted(),
      );
    });

    test("reads as conversations", async () => {
      const { conversations, gaps } = await today.client.conversations({ limit: Infinity });
      expect([...gaps, ...conversations.filter(({ problem }) => problem.includes("decoded"))]).toEqual([]);
      const asked = conversations.filter(({ turns }) => turns > 0).map(({ source }) => source);
      const later = version === "0.2.0" ? [] : ["adk", "openai-agents", "plain", "pydantic-ai"];
      const hooked = Bun.semver.order(version, "0.4.0") < 0 ? [] : ["codex", "gemini"];
      expect(new Set<string>(asked)).toEqual(
        new Set(["ai-sdk", "claude", "langgraph", "otel", ...later, ...hooked]),
      );
    });

    if (versionsSince("0.5.0").includes(version))
      test.each(["javascript", "python"])("has lists that the saver for %s has shared", async (writer) => {
        const entries = await Array.fromAsync(today.client.get(`langgraph/${writer}%20delegating`));
        expect(entries.map(({ metadata }) => metadata["type"])).toContain(sharedType);
      });

    for (const writer of ["javascript", "python"] as const)
      for (const [name, scenario] of Object.entries(scenarios)) {
        const recorded = expected[writer]?.[name];
        if (recorded === undefined) continue;
        test(
          `${name}, written in ${writer}: read, retried and continued`,
          async () => {
            const setup = { ...today, writer };
            expect(await observeRead(scenario, setup)).toEqual(recorded.read);

            const before = await latestSequences(setup.client);
            await scenario.retry?.(setup);
            expect(await latestSequences(setup.client)).toEqual(before);

            const { resumed, layout } = await observeResume(scenario, setup);
            expect(withoutDumpedMetadata(resumed)).toEqual(withoutDumpedMetadata(recorded.resumed));
            // The release's adapters may still run beside today's, and need all that they wrote themselves.
            if (writer === "javascript")
              expect(
                recorded.layout.filter(
                  (fact) => !layout.includes(fact) && !fact.startsWith(`${dumpedContext} `),
                ),
              ).toEqual([]);
          },
          timeoutMs,
        );
      }
  });
}
