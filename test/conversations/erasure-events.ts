import type { LedgerClient } from "../../src/client/index.ts";

export interface Erased {
  readonly complete: boolean;
  readonly gaps: readonly string[];
  /** The reasons by context. */
  readonly stays: Readonly<Record<string, string>>;
}

/** Makes one call of EraseConversations. */
export async function erasedBy(
  client: LedgerClient,
  request: Parameters<LedgerClient["erasureEvents"]>[0],
): Promise<Erased> {
  const events = await Array.fromAsync(client.erasureEvents(request));
  const { stays = [] } = events.find((event) => event.case === "plan")?.value ?? {};
  const { complete = false, gaps = [] } = events.find((event) => event.case === "outcome")?.value ?? {};
  return { complete, gaps, stays: Object.fromEntries(stays.map(({ contextId, why }) => [contextId, why])) };
}
