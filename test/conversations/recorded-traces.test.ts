/** One chat through each real instrumentation, against the log of the stand-in model. */

import { describe, expect, test } from "bun:test";
import { repeatingSpans } from "../../src/readers/formats/otel/calls.ts";
import { readTrace } from "../../src/readers/read-context.ts";
import { stepsOf } from "../../src/readers/steps.ts";
import { portOf } from "./contexts-port.ts";
import {
  entriesOfRecording,
  readTraceRecording,
  tracedConversation,
  traceRecordingNames,
} from "./trace-recording.ts";
import { conversationIn, linesOf } from "./written-traces.ts";

/** What an instrumentation does not record. */
const lacks = {
  contents: /^adk$|no-content/,
  user: /^adk(?:\+schema-1)?$|^litellm/,
  cachedTokens: /^openai\+genai|openinference-agents$/,
  responseIds: /^adk|openinference-agents$|langfuse|langsmith.*stream/,
  toolError: /^adk$|^openai-agents/,
  toolRuns: /^litellm/,
};

describe.each(traceRecordingNames())("%s", (name) => {
  const recording = readTraceRecording(name);
  const { log } = recording;
  const contexts = entriesOfRecording(recording);
  let reading: ReturnType<typeof conversationIn> | undefined;
  const read = () => (reading ??= conversationIn(contexts, tracedConversation));

  test("has each call of the model once, with its usage", async () => {
    const steps = stepsOf(await read()).filter(({ kind }) => kind === "model");
    const facts = steps.map(({ tokens, status, id }) => [
      tokens?.input ?? 0,
      tokens?.output ?? 0,
      tokens?.cached ?? 0,
      status,
      id,
    ]);
    expect(facts).toEqual(
      log.map(({ input, output, cached, error, id }) => [
        input,
        output,
        lacks.cachedTokens.test(name) ? 0 : cached,
        error === undefined ? "ok" : "error",
        lacks.responseIds.test(name) ? undefined : id,
      ]),
    );
    for (const [at, { error }] of log.entries()) if (error) expect(steps[at]?.error).toContain(error);
  });

  test("has each tool call once, and the error of the second", async () => {
    const steps = stepsOf(await read()).filter(({ kind }) => kind === "tool" || kind === "run");
    expect(steps.map(({ tool, status }) => `${tool} ${status}`)).toEqual([
      "find_order ok",
      lacks.toolRuns.test(name) ? "refund_order ok" : "refund_order error",
    ]);
    if (!lacks.toolError.test(name) && !lacks.toolRuns.test(name))
      expect(steps[1]?.error).toContain("the gateway timed out");
  });

  test("names the user", async () => {
    expect((await read()).user).toBe(lacks.user.test(name) ? undefined : "user-42");
  });

  test("has spans whose usage adds up, without those that repeat it", async () => {
    const traces = await Promise.all([...contexts.keys()].map((id) => readTrace(portOf(contexts), id)));
    const spans = traces.flatMap((trace) => trace.spans);
    const repeating = repeatingSpans(spans);
    const sum = spans.reduce(
      (total, span) => total + (repeating.has(span) ? 0 : (span.tokens?.input ?? 0)),
      0,
    );
    expect(sum).toBe(log.reduce((total, { input }) => total + input, 0));
  });

  if (lacks.contents.test(name)) return;
  test("has each message once, in order", async () => {
    const [first, second, third] = log.flatMap(({ text }) => text ?? []);
    expect(linesOf((await read()).messages).filter((line) => !line.includes("notice"))).toEqual([
      expect.stringMatching(/^system: You help with orders\./),
      "user: Where is order 7?",
      'call find_order {"order":7}',
      expect.stringMatching(/^result (?:\{"result":)?"lost on Monday"\}?$/),
      `assistant: ${first}`,
      "user: Yes.",
      'call refund_order {"order":7}',
      expect.stringMatching(lacks.toolRuns.test(name) ? /timed out/ : /^error /),
      `assistant: ${second}`,
      "user: Yes.",
      `assistant: ${third}`,
    ]);
  });
});
