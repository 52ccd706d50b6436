/** A filter on tokens sees the count that a span takes from the stored half of its chat. */

import { expect, test } from "bun:test";
import { StepMatcher } from "../../src/answers/steps/step-matcher.ts";
import { appendEntries } from "../catalog/fresh-reading.ts";
import { selection } from "../search/scan/scanning.ts";
import { append, ledgerWorld } from "../support/ledger-world.ts";
import { storedSpans, traceContext } from "./written-traces.ts";

test("a span that has lost its output tokens is found by the stored count, and not by 0", async () => {
  const { ledger } = ledgerWorld();
  const id = "chatcmpl-B9MHDbslfkBeAs8l4bebGdFOJ6PeG";
  const question = { role: "user", content: "My ferret limps since yesterday evening." };
  const answer = { role: "assistant", content: "Please come to the practice at nine." };
  const attributes = {
    "openinference.span.kind": "LLM",
    "session.id": "chat",
    "llm.token_count.prompt": 100,
    "input.value": JSON.stringify({ messages: [question] }),
    "output.value": JSON.stringify({ id, choices: [{ message: answer }] }),
  };
  for (const [contextId, entries] of await storedSpans([{ id: 1, attributes, droppedAttributesCount: 5 }]))
    await appendEntries(ledger, contextId, entries);
  const usage = { prompt_tokens: 100, completion_tokens: 20 };
  for (const message of [question, { id, object: "chat.completion", choices: [{ message: answer }], usage }])
    await append(ledger, "chats/chat", { payload: JSON.stringify(message) });

  const foundBy = async (tokens: string): Promise<number> => {
    const call = { ledger, pause: () => undefined, hold() {}, onGap() {} };
    const filters = [{ field: "step.output_tokens", values: [tokens] }];
    return (await new StepMatcher(call, selection({ filters })).stepsAt(traceContext(1), 1)).length;
  };
  expect([await foundBy("20"), await foundBy("0")]).toEqual([1, 0]);
});
