/**
 * Three traced chats: one that lives through two releases, one in staging, and one without labels.
 *
 * @module
 */

import type { LedgerClient } from "../../src/client/index.ts";
import { storedSpans, type WrittenSpan } from "../conversations/written-traces.ts";
import { type Call, said, spanOf } from "./told-calls.ts";

export const [longChat, stagingChat, plainChat] = ["long", "staged", "plain"].map(
  (name) => `otel/shop/${name}`,
) as [string, string, string];

interface Turn extends Pick<Call, "session" | "user" | "error"> {
  readonly talk: readonly string[];
  readonly environment?: string;
  readonly release?: string;
  readonly tags?: readonly string[];
  readonly finish?: string;
}

const first = ["Where is my kettle?", "On its way."];
const long = { session: "long", user: "user-1", environment: "production" };
const turns: readonly Turn[] = [
  { ...long, release: "1.4", talk: first },
  {
    ...long,
    release: "1.5",
    talk: [...first, "And my toaster?", "It is"],
    tags: ["beta", "web"],
    finish: "length",
  },
  {
    session: "staged",
    user: "user-2",
    environment: "staging",
    release: "1.5",
    talk: ["Is the kettle hot?", "No"],
    error: "timed out",
  },
  { session: "plain", talk: ["Do you sell a kettle?", "Yes."] },
];

export function spanOfTurn(
  { talk, environment, release, tags, finish, ...call }: Turn,
  trace: number,
): WrittenSpan {
  const messages = talk.map((text, at) => said(at % 2 === 0 ? "user" : "assistant", text));
  const span = spanOf({
    ...call,
    trace,
    messages,
    startMs: 1000 * trace,
    responseId: `answer-${trace}`,
    tokens: [100 * trace, trace],
  });
  return {
    ...span,
    resource: { "deployment.environment.name": environment, "service.version": release },
    attributes: {
      ...span.attributes,
      "tag.tags": tags,
      "gen_ai.response.finish_reasons": finish && [finish],
    },
  };
}

export async function storeSpans(
  client: LedgerClient,
  spans: readonly WrittenSpan[],
  prefix?: string,
): Promise<void> {
  for (const [contextId, entries] of await storedSpans(spans, prefix))
    await client.appendBatch(
      contextId,
      entries.map(({ key, payload }) => ({ key, payload })),
    );
}

/** The answer of release 1.4 gets a thumb down, and that of 1.5 a thumb up. */
export async function storeLabelledChats(client: LedgerClient): Promise<void> {
  await storeSpans(
    client,
    turns.map((turn, at) => spanOfTurn(turn, at + 1)),
  );
  const { messages } = await client.conversation(longChat);
  const answers = messages.filter(({ role }) => role === "assistant");
  for (const [at, message] of answers.entries())
    await client.addFeedback(longChat, { message, thumb: at === 0 ? "down" : "up" });
}
