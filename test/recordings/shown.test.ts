/**
 * The output of `show` for every recording stands beside it, so that a change of a reader is a diff to review.
 * CONVERGE_LEDGER_TEST_UPDATE=1 writes the files again.
 */

import { describe, expect, test } from "bun:test";
import { readableTranscript, type Transcript } from "../../src/client/conversations.ts";
import type { LinkNode } from "../../src/answers/causes/link-node.ts";
import { ConversationLinks } from "../../src/answers/causes/links.ts";
import { readConversation } from "../../src/readers/read-conversation.ts";
import { stepsOf } from "../../src/readers/steps.ts";
import { transcriptText } from "../../src/readers/transcript-text.ts";
import { responsesOf } from "../../src/readers/transcript.ts";
import { readHalves } from "../../src/readers/twins/chat.ts";
import { portOf } from "../conversations/contexts-port.ts";
import { recordingFiles } from "./recordings.ts";
import { type Sample, sampleOf } from "./samples.ts";

async function transcriptOf(id: string, sample: Sample): Promise<Transcript> {
  return readableTranscript([...(responsesOf(await readHalves(portOf(sample), [id], {})) ?? [])]);
}

function nameOf({ role, contextId, sequence, timeNs }: LinkNode): string {
  return `${role} ${contextId}@${sequence} at ${timeNs}`;
}

/** Providers date their answers in whole seconds, and spans in JavaScript start at whole milliseconds. */
function isLater(cause: LinkNode, { timeNs }: LinkNode): boolean {
  const precisionNs = [1_000_000_000n, 1_000_000n].find((unitNs) => timeNs % unitNs === 0n) ?? 1n;
  return cause.timeNs >= timeNs + precisionNs;
}

/** Returns the nodes with their direct and indirect causes. */
function withCauses(nodes: readonly LinkNode[]): Set<LinkNode> {
  const reached = new Set(nodes);
  for (const { causes } of reached) for (const cause of causes) reached.add(cause);
  return reached;
}

describe.each(recordingFiles())("$scenario $name", (recording) => {
  const [id, sample] = sampleOf(recording);

  test("is shown as its file has it", async () => {
    const text = transcriptText(await transcriptOf(id, sample));
    const file = Bun.file(`${recording.path}.txt`);
    if (process.env["CONVERGE_LEDGER_TEST_UPDATE"] === "1") await file.write(text);
    expect(text).toBe(await file.text());
  });

  test("has the same calls, failures and tokens in its summary, its messages and its steps", async () => {
    const { messages, toolCalls, failures, inputTokens } = await transcriptOf(id, sample);
    const steps = stepsOf((await readConversation(portOf(sample), id)) ?? { source: "plain", messages: [] });
    const parts = messages.flatMap((message) => message.parts);
    const calls = parts.filter(({ kind }) => kind === "call");
    const loneResults = parts.filter(
      ({ kind, callId }) => kind === "result" && !calls.some((call) => call.callId === callId),
    );
    const summary = { toolCalls, failures, inputTokens };
    expect({
      toolCalls: calls.length + loneResults.length,
      failures: parts.filter(({ failed }) => failed).length,
      inputTokens: messages.reduce((sum, message) => sum + message.inputTokens, 0),
    }).toEqual(summary);
    expect({
      toolCalls: steps.filter(({ kind }) => kind === "tool").length,
      failures: steps.filter(({ status }) => status === "error").length,
      inputTokens: steps.reduce((sum, { tokens }) => sum + (tokens?.input ?? 0), 0),
    }).toEqual(summary);
  });

  test("has no cause after its effect, and an answer for each retrieval", async () => {
    const conversation = await readConversation(portOf(sample), id);
    const { messages } = new ConversationLinks(conversation ?? { members: [], messages: [] });
    const lateCauses = [...withCauses(messages)].flatMap((effect) =>
      effect.causes
        .filter((cause) => isLater(cause, effect))
        .map((cause) => `${nameOf(cause)} causes ${nameOf(effect)}`),
    );
    const reached = withCauses(messages.filter(({ role }) => role === "assistant"));
    const unused = messages.filter((node) => node.role === "retrieval" && !reached.has(node)).map(nameOf);
    expect({ lateCauses, unused }).toEqual({ lateCauses: [], unused: [] });
  });
});

test("each recording has one file, and each file a recording", () => {
  const files = new Bun.Glob("*/*.txt").scanSync({ cwd: import.meta.dir, absolute: true });
  expect(new Set(files)).toEqual(new Set(recordingFiles().map(({ path }) => `${path}.txt`)));
});
