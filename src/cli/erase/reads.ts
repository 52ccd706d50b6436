/**
 * The reads of a plan beyond the members of a conversation.
 *
 * @module
 */

import { readFailure } from "../../client/failure.ts";
import type { LedgerClient } from "../../client/ledger-client.ts";
import type { PortOptions } from "../../conversations/conversation.ts";

export interface Reader extends Required<PortOptions> {
  readonly client: LedgerClient;
  /** Called with each reason why something was not read. */
  readonly onGap: (gap: string) => void;
}

/** Returns undefined if the context has no entries. */
export async function stateOf(
  { client, signal }: Reader,
  contextId: string,
): Promise<{ readonly size: bigint; readonly isErased: boolean } | undefined> {
  try {
    const { latestSequence, wholeErasureSequence } = await client.describe(contextId, { signal });
    return { size: latestSequence, isErased: wholeErasureSequence === latestSequence };
  } catch (error) {
    if (readFailure(error).reason === "CONTEXT_NOT_FOUND") return undefined;
    throw error;
  }
}

/** Returns the traces below a prefix in which a span names a conversation. */
export async function tracesNaming(
  { client, signal, onGap }: Reader,
  prefix: string,
  name: string,
): Promise<string[]> {
  const selection = { prefix: `${prefix}traces/`, where: { "span.conversation": name } };
  const counts = await ifAllowed(client.count({ ...selection, groupBy: ["context"], signal, onGap }));
  return counts?.groups.flatMap(({ group }) => group["context"] ?? []) ?? [];
}

/** Returns undefined if the caller lacks the scope. */
export async function ifAllowed<Result>(read: Promise<Result>): Promise<Result | undefined> {
  try {
    return await read;
  } catch (error) {
    if (readFailure(error).code === "PERMISSION_DENIED") return undefined;
    throw error;
  }
}
