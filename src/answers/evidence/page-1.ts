/**
 * Draws the page that version 0.4.0 has drawn of the same entries, with that version's own code.
 *
 * @module
 */

import type { Hasher } from "../../core/hasher.ts";
import type { SignedContext } from "./open.ts";
import { type Reading, readingMessageOf, readingOf } from "./reading.ts";
import { openConversation, pageOf } from "../../../frozen/0.4.0.js";

/** Returns undefined if version 0.4.0 refuses the entries, and so has drawn no page of them. */
export async function drawPage1(
  signed: readonly SignedContext[],
  hasher: Hasher,
): Promise<{ readonly page: string; readonly reading: Reading } | undefined> {
  const proven = await openConversation(signed, hasher).catch((error: unknown) => {
    if (error instanceof Error && error.name === "LedgerError") return undefined;
    throw error;
  });
  if (proven === undefined) return undefined;
  const { conversation, contexts, missing } = proven;
  const ids = new Set(contexts.map(({ contextId }) => contextId));
  const members = conversation.members.filter(({ contextId }) => ids.has(contextId));
  const messages = proven.messages.map((message) => readingMessageOf(message));
  const reading = readingOf(
    { ...conversation, members, caveats: [] },
    { messages, missing, withEarlierWordings: false },
  );
  return { page: pageOf(proven), reading };
}
