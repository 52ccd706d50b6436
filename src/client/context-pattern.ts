/**
 * Tells a pattern such as `agents/*` from an id that ends with a star, by the contexts that the server has.
 *
 * @module
 */

import { patternPrefix } from "../core/context-pattern.ts";
import { readFailure } from "./failure.ts";
import type { LedgerClient } from "./ledger-client.ts";

interface Connection {
  readonly client: Pick<LedgerClient, "describe" | "list">;
  readonly signal: AbortSignal;
}

/** Returns the prefix of a pattern, if no context has that very id and others begin with the prefix. */
export async function matchedPrefix(connection: Connection, contextId: string): Promise<string | undefined> {
  const prefix = patternPrefix(contextId);
  if (prefix === undefined) return undefined;
  try {
    await connection.client.describe(contextId, { signal: connection.signal });
    return undefined;
  } catch (error) {
    // The call that follows reports any other failure.
    if (readFailure(error).code !== "NOT_FOUND") return undefined;
  }
  return (await hasContexts(connection, prefix)) ? prefix : undefined;
}

/** Returns the prefix to list: without the star at its end, unless ids begin with that very text. */
export async function listedPrefix(connection: Connection, given: string): Promise<string> {
  const prefix = patternPrefix(given);
  return prefix === undefined || (await hasContexts(connection, given)) ? given : prefix;
}

export async function hasContexts({ client, signal }: Connection, prefix: string): Promise<boolean> {
  const first = await client.list({ prefix, limit: 1, signal }).next();
  return first.done !== true;
}
