/**
 * The output of `show` for every recording stands beside it, so that a change of a reader is a diff to review.
 * CONVERGE_LEDGER_TEST_UPDATE=1 writes the files again.
 */

import { describe, expect, test } from "bun:test";
import { readableTranscript, type Transcript } from "../../src/client/conversations.ts";
import { readConversation } from "../../src/conversations/read-conversation.ts";
import { stepsOf } from "../../src/conversations/steps.ts";
import { transcriptText } from "../../src/conversations/transcript-text.ts";
import { readResponses } from "../../src/conversations/transcript.ts";
import { portOf } from "../conversations/contexts-port.ts";
import { recordingFiles } from "./recordings.ts";
import { type Sample, sampleOf } from "./samples.ts";

async function transcriptOf(id: string, sample: Sample): Promise<Transcript> {
  return readableTranscript([...((await readResponses(portOf(sample), id, {})) ?? [])]);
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
    const summary = { toolCalls, failures, inputTokens };
    expect({
      toolCalls: parts.filter(({ kind }) => kind === "call").length,
      failures: parts.filter(({ failed }) => failed).length,
      inputTokens: messages.reduce((sum, message) => sum + message.inputTokens, 0),
    }).toEqual(summary);
    expect({
      toolCalls: steps.filter(({ kind }) => kind === "tool").length,
      failures: steps.filter(({ status }) => status === "error").length,
      inputTokens: steps.reduce((sum, { tokens }) => sum + (tokens?.input ?? 0), 0),
    }).toEqual(summary);
  });
});

test("each recording has one file, and each file a recording", () => {
  const files = new Bun.Glob("*/*.txt").scanSync({ cwd: import.meta.dir, absolute: true });
  expect(new Set(files)).toEqual(new Set(recordingFiles().map(({ path }) => `${path}.txt`)));
});
