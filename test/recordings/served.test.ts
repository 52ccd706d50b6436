/** A server's list, `show` and `count` agree about every recording. */

import { afterAll, expect, setDefaultTimeout, test } from "bun:test";
import { dirname } from "node:path";
import { createLedgerClient } from "../../src/client/index.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { withRepeats } from "../support/release-tier.ts";
import { patienceMs } from "../support/until.ts";
import { recordingFiles } from "./recordings.ts";
import { sampleOf, storeSample } from "./samples.ts";

setDefaultTimeout(4 * patienceMs);
const server = await startInProcessServer(new URL("../../src/server/store-writer.ts", import.meta.url));
afterAll(() => server[Symbol.asyncDispose]());
const { url } = server;
const client = createLedgerClient({ url });

async function countedFacts(id: string): Promise<object> {
  const { groups, sums } = await client.count({
    // The steps of a traced conversation are in its traces.
    prefix: id.split("/", id.startsWith("traced/") ? 2 : 1).join("/"),
    where: { "step.conversation": id },
    groupBy: ["step.kind", "step.status"],
    sum: ["step.input_tokens", "step.output_tokens"],
  });
  const countOf = (value: string): number =>
    groups.reduce((total, { group, count }) => total + (Object.values(group).includes(value) ? count : 0), 0);
  return {
    // Work without a question is one turn.
    turns: countOf("user") || 1,
    toolCalls: countOf("tool"),
    failures: countOf("error"),
    inputTokens: sums["step.input_tokens"] ?? 0,
    outputTokens: sums["step.output_tokens"] ?? 0,
  };
}

const formats = [...Map.groupBy(recordingFiles(), ({ path }) => dirname(path)).values()];
const files = withRepeats(
  formats.flatMap((own) => own.slice(0, 2)),
  formats.flatMap((own) => own.slice(2)),
);

test.each(files.map(sampleOf))("%s is counted as it is listed and shown", async (id, sample) => {
  await storeSample(url, sample);
  // Only the count waits until the catalog has read the traces of a gateway.
  const counted = await countedFacts(id);
  const shown = await client.conversation(id);
  const { conversations: listed } = await client.conversations({ prefix: id });
  expect(shown).toMatchObject(counted);
  expect(listed.find((each) => each.id === id)).toMatchObject(counted);
});

test.each(["claude", "codex", "gemini"])("a fork of %s adds only its own question and call", async (name) => {
  const prefix = `forked/${name}/`;
  const totalsWith = async (scenario: string): Promise<{ steps: number; tokens: number }> => {
    const [, sample] = sampleOf({ scenario, name });
    await storeSample(url, new Map(Array.from(sample, ([id, entries]) => [prefix + id, entries])));
    const { count, sums } = await client.count({ prefix, sum: "step.total_tokens" });
    return { steps: count, tokens: Number(sums["step.total_tokens"]) };
  };
  const { steps, tokens } = await totalsWith("ferry");
  expect(await totalsWith("ferry-fork")).toEqual({ steps: steps + 2, tokens: tokens + 110 });
});
