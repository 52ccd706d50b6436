/** A server's list, `show`, `count` and `erase` agree about every recording. */

import { afterAll, expect, setDefaultTimeout, test } from "bun:test";
import { dirname } from "node:path";
import { createLedgerClient } from "../../src/client/index.ts";
import { cli } from "../conversations/erasing.ts";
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
/** A shorter text may be a part of a name, or of bookkeeping. */
const phrase = /\p{L}[\p{L}\d ]{11,}/gu;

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
    turns: countOf("user"),
    toolCalls: countOf("tool"),
    failures: countOf("error"),
    inputTokens: sums["step.input_tokens"] ?? 0,
    outputTokens: sums["step.output_tokens"] ?? 0,
  };
}

/** Returns the contexts that the command says stay. */
async function erase(id: string): Promise<string[]> {
  const { code, out, err } = await cli(url, ["erase", "--conversation", id]);
  expect(code, err).toBe(0);
  return out.match(/(?<=^stays: )\S+/gm) ?? [];
}

const formats = [...Map.groupBy(recordingFiles(), ({ path }) => dirname(path)).values()];
const files = withRepeats(
  formats.flatMap((own) => own.slice(0, 2)),
  formats.flatMap((own) => own.slice(2)),
);

test.each(files.map(sampleOf))("%s is counted as it is listed and shown, and erased", async (id, sample) => {
  await storeSample(url, sample);
  const { messages, ...shown } = await client.conversation(id);
  const { conversations: listed } = await client.conversations({ prefix: id });
  const counted = await countedFacts(id);
  expect(shown).toMatchObject(counted);
  expect(listed.find((each) => each.id === id)).toMatchObject(counted);

  const parts = messages
    .flatMap((message) => (message.role === "system" ? [] : message.parts))
    .filter(({ kind }) => kind === "text" || kind === "call");
  const phrases = new Set(
    parts.flatMap(({ text, result }) => `${text}\n${result?.text ?? ""}`.match(phrase) ?? []),
  );
  const staying = await erase(id);
  const left = new Set<string>();
  for (const contextId of sample.keys().filter((each) => !staying.includes(each)))
    for await (const { payload } of client.get(contextId)) {
      const stored = new TextDecoder().decode(payload);
      // A tool may return documents that the application has indexed before the conversation, in a trace of its own.
      const endMs = Number(/"endTimeUnixNano":"(\d+)"/.exec(stored)?.[1]) / 1e6;
      if (endMs < Number(shown.started)) continue;
      for (const text of phrases) if (stored.includes(text)) left.add(`${contextId}: ${text}`);
    }
  expect([...left]).toEqual([]);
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
