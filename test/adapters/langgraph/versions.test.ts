import { expect, test } from "bun:test";
import type { RunnableConfig } from "@langchain/core/runnables";
import type { BaseCheckpointSaver, Checkpoint, CheckpointMetadata } from "@langchain/langgraph-checkpoint";
import { PostgresSaver } from "@langchain/langgraph-checkpoint-postgres";
import * as fc from "fast-check";
import { LedgerSaver, withFractionalVersions } from "../../../src/adapters/langgraph/index.ts";
import { nextVersion } from "../../../src/adapters/langgraph/versions.ts";
import { lacksPostgres, startPostgres } from "../../support/postgres-server.ts";
import { startServerProcess } from "../../support/server-process.ts";
import { chatGraph, onThread } from "./graphs.ts";

test("the next version is greater and of the same kind", async () => {
  const count = fc.nat(1e6);
  const text = count.map((each) => `${String(each).padStart(32, "0")}.0.987654321`);
  const kindOf = (version: unknown) => [typeof version, Number.isInteger(version)];
  const isFollowed = (current: number | string): void => {
    expect(nextVersion(current) > current).toBe(true);
    expect(kindOf(nextVersion(current))).toEqual(kindOf(current));
  };
  const fractional = count.map((each) => each + 0.999);
  await fc.assert(fc.property(fc.oneof(count, fractional, text), isFollowed), { seed: 1 });
  expect(nextVersion(undefined)).toBe(1);
  for (const current of ["", "v1", "9"]) expect(() => nextVersion(current)).toThrow("has no successor");
});

async function copyHistory(
  source: BaseCheckpointSaver,
  target: BaseCheckpointSaver,
  thread: RunnableConfig,
  convert = (checkpoint: Checkpoint) => checkpoint,
): Promise<void> {
  for (const old of (await Array.fromAsync(source.list(thread))).toReversed()) {
    const checkpoint = convert(old.checkpoint);
    const metadata = old.metadata as CheckpointMetadata;
    await target.put(old.parentConfig ?? thread, checkpoint, metadata, checkpoint.channel_versions);
  }
}

const say = (saver: BaseCheckpointSaver, content: string, config: RunnableConfig) =>
  chatGraph(saver).invoke({ messages: [{ role: "user", content }] }, config);

const historyOf = (saver: BaseCheckpointSaver, thread: RunnableConfig) =>
  Array.fromAsync(chatGraph(saver).getStateHistory(thread), ({ values }) =>
    (values as { messages: { text: string }[] }).messages.map(({ text }) => text),
  );

test.skipIf(lacksPostgres)(
  "a thread with two branches goes to PostgresSaver, wherever it began (needs postgres)",
  async () => {
    await using server = await startServerProcess();
    await using database = await startPostgres();
    const postgres = PostgresSaver.fromConnString(await database.newDatabase());
    await using _ = { [Symbol.asyncDispose]: () => postgres.end() };
    await postgres.setup();
    const saver = new LedgerSaver({ url: server.url });
    for (const first of [postgres, saver]) {
      const thread = onThread(first.constructor.name);
      await say(first, "one", thread);
      if (first === postgres) await copyHistory(postgres, saver, thread);
      const fork = (await chatGraph(saver).getState(thread)).config;
      for (const text of ["left", "right"]) await say(saver, text, fork);
      await copyHistory(saver, postgres, thread, first === saver ? withFractionalVersions : undefined);
      expect(await historyOf(postgres, thread)).toEqual(await historyOf(saver, thread));
      await say(postgres, "back", thread);
      const [newest] = await historyOf(postgres, thread);
      expect(newest).toEqual(["one", "about one", "right", "about right", "back", "about back"]);
    }
  },
  120_000,
);
