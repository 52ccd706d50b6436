/**
 * Checks through a client that the list, the usage report and a count select the same calls.
 *
 * @module
 */

import { expect } from "bun:test";
import type { LedgerClient } from "../../src/client/index.ts";
import { spanOfTurn, storeSpans } from "./labelled-chats.ts";

const chat = "chat-5d1c9e7a3";
const talk = [
  "Where is my parcel number 4713?",
  "It is on its way to you, and arrives on Friday.",
  "Can a neighbour take it in?",
  "Yes, if you name one before Thursday.",
];

/** Stores a chat below `sums/support/`, whose turns have tokens only in their traces. Its last answer is only stored. */
export async function expectRowsAddUp(client: LedgerClient): Promise<void> {
  for (const [at, content] of talk.entries())
    await client.append(`sums/support/${chat}`, "message", {
      role: at % 2 === 0 ? "user" : "assistant",
      content,
    });
  const usage = { prompt_tokens: 4000, completion_tokens: 1 };
  await client.append(`sums/support/${chat}`, "message", {
    role: "assistant",
    content: "It is here.",
    usage,
  });
  const turns = [1, 2].map((nth) =>
    spanOfTurn({ session: chat, release: `1.${nth}`, talk: talk.slice(0, 2 * nth) }, nth),
  );
  await storeSpans(client, turns, "sums/otel/");
  for (const prefix of ["sums/", "sums/support/", "sums/otel/", "sums/otel/shop/"]) {
    for (const [filters, inputTokens] of [
      [{}, 4300],
      [{ label: "release=1.1" }, 100],
      [{ during: "2025-06" }, 300],
    ] as const) {
      const { conversations } = await client.conversations({ prefix, ...filters });
      const { totals } = await client.usage({ prefix, ...filters });
      const asked = JSON.stringify({ prefix, ...filters });
      expect(conversations, asked).toMatchObject([{ inputTokens }]);
      expect(totals, asked).toMatchObject({ conversations: 1, inputTokens });
    }
    const { sums } = await client.count({ prefix, sum: ["step.input_tokens"] });
    expect(sums, prefix).toEqual({ "step.input_tokens": 4300 });
  }
}
