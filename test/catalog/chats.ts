/**
 * Small conversations for the tests of the catalog.
 *
 * @module
 */

import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import type { Ledger } from "../../src/record/ledger/ledger.ts";
import { loadRecording } from "../recordings/recordings.ts";
import { append } from "../support/ledger-world.ts";
import { appendEntries } from "./fresh-reading.ts";

const { head, contexts } = loadRecording({ scenario: "orders", name: "openai+genai" });

export const tracedId: string = head.context;
export const traceIds: string[] = [...contexts.keys()].filter((id) => id.includes("/traces/"));

export function tracedEntries(contextId: string): Entry[] {
  return contexts.get(contextId) ?? [];
}

export async function storeTraced(
  ledger: Ledger,
  ids: readonly string[] = [...contexts.keys()],
): Promise<void> {
  for (const id of ids) await appendEntries(ledger, id, tracedEntries(id));
}

export async function say(
  ledger: Ledger,
  contextId: string,
  content: string,
  user = "user-1",
): Promise<void> {
  await append(ledger, contextId, { payload: JSON.stringify({ role: "user", content, user_id: user }) });
}

export async function eraseAll(ledger: Ledger, contextId: string): Promise<void> {
  const input = { contextId, from: undefined, to: undefined, by: "", reason: "", idempotencyKey: "" };
  const { pending } = await ledger.erasures.erase(input, new AbortController().signal);
  if (pending.length > 0) throw new Error(JSON.stringify(pending));
}
