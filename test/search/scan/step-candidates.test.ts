/** A dump of steps gives the same entries with the catalog as without, and reads only their conversations. */

import { expect, spyOn, test } from "bun:test";
import { type ScanCall, scanEntries, type ScannedEntry } from "../../../src/answers/scan/scan.ts";
import type { Selection } from "../../../src/indexes/search/selection.ts";
import { type CatalogWorld, catalogWorld } from "../../catalog/catalog-world.ts";
import { appendEntries } from "../../catalog/fresh-reading.ts";
import { erase } from "../../erasure/erasing.ts";
import { loadRecording } from "../../recordings/recordings.ts";
import { append } from "../../support/ledger-world.ts";
import { damage, selection } from "./scanning.ts";

function where(field: string, ...values: string[]): Selection {
  return selection({ filters: [{ field, values }] });
}

async function dumped(call: ScanCall, selection: Selection): Promise<ScannedEntry[]> {
  const batches = scanEntries(call, { selection, keepParts: false, allowGaps: false, resumeToken: "" });
  return (await Array.fromAsync(batches)).flatMap(({ entries }) => entries);
}

async function say(
  { ledger }: CatalogWorld,
  contextId: string,
  user: string,
  content = "hello",
): Promise<void> {
  await append(ledger, contextId, { payload: JSON.stringify({ role: "user", content, user_id: user }) });
}

test("recorded chats give the same steps", async () => {
  const world = catalogWorld();
  for (const name of [
    { scenario: "orders", name: "openai+genai" },
    { scenario: "twins", name: "adk" },
  ])
    for (const [contextId, entries] of loadRecording(name).contexts)
      await appendEntries(world.ledger, contextId, entries);
  const live = { ...world.call(), catalog: undefined };
  const models = where("step.kind", "model");
  const steps = (await dumped(live, models)).flatMap((entry) => entry.steps ?? []);
  const byEachValue = (field: string): Selection[] =>
    [...new Set(steps.flatMap((step) => step[field] ?? []))].map((value) => where(field, value));
  for (const asked of [
    where("step.status", "error"),
    { ...models, contexts: { id: "otel/traces/", isPrefix: true } },
    { ...models, untilNs: BigInt(Date.parse(steps[2]?.["step.time"] ?? "") + 1) * 1_000_000n },
    ...["step.user", "step.conversation"].flatMap(byEachValue),
  ]) {
    const expected = await dumped(live, asked);
    expect(expected, Bun.inspect(asked)).not.toBeEmpty();
    expect(await dumped(world.call(), asked)).toEqual(expected);
  }
}, 30_000);

test("only the caller's conversations with a match are read, also just after an append and an erasure", async () => {
  const world = catalogWorld();
  for (const id of ["a/1", "b/2"]) await say(world, id, "u-1");
  await say(world, "a/3", "u-2");
  const expectContexts = async (...ids: string[]): Promise<void> => {
    const call = world.call("a/*");
    const get = spyOn(call.ledger, "get");
    expect((await dumped(call, where("step.user", "u-1"))).map(({ contextId }) => contextId)).toEqual(ids);
    expect(new Set(get.mock.calls.map(([{ contextId }]) => contextId))).toEqual(new Set(ids));
  };
  await expectContexts("a/1");
  await say(world, "a/4", "u-1");
  await erase(world.ledger, "a/1");
  await expectContexts("a/4");
});

test("a damaged conversation fails a dump of its user's steps", async () => {
  const world = catalogWorld();
  await say(world, "torn", "u-1");
  await say(world, "torn", "u-1", "unreadable");
  damage(world, "unreadable");
  const filters = [...where("step.user", "u-1").filters, ...where("step.kind", "tool").filters];
  await expect(dumped(world.call(), selection({ filters }))).rejects.toThrow('"torn"');
});
