import type { AgentInputItem } from "@openai/agents";
import { LedgerSession } from "../../../src/adapters/openai-agents/index.ts";
import type { LedgerClient } from "../../../src/client/index.ts";

export type Session = LedgerSession<AgentInputItem>;

export const newSession = (client: LedgerClient, sessionId: string = crypto.randomUUID()): Session =>
  new LedgerSession({ client, sessionId });

export const messages = (...texts: string[]): AgentInputItem[] =>
  texts.map((content) => ({ role: "user", content }));

export const numbered = (length: number, label = "message"): AgentInputItem[] =>
  messages(...Array.from({ length }, (_, at) => `${label} ${at}`));

/** Returns a client that notes the sequence of each entry that it reads. */
export function recordingReads(ledger: LedgerClient, sequences: bigint[]): LedgerClient {
  return {
    ...ledger,
    async *get(contextId, options) {
      const entries = await Array.fromAsync(ledger.get(contextId, options));
      sequences.push(...entries.map(({ sequence }) => sequence));
      yield* entries;
    },
  };
}

/** Returns a client that awaits `action` before it writes its first marker. */
export function beforeMarker(ledger: LedgerClient, action: () => Promise<unknown>): LedgerClient {
  let done: Promise<unknown> | undefined;
  const append = async (...args: Parameters<LedgerClient["append"]>) => {
    await (done ??= action());
    return await ledger.append(...args);
  };
  return { ...ledger, append: append as LedgerClient["append"] };
}
