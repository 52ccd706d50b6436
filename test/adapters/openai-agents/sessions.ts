import type { AgentInputItem } from "@openai/agents";
import { LedgerSession } from "../../../src/adapters/openai-agents/index.ts";
import { runCli } from "../../../src/cli/cli.ts";
import type { LedgerClient } from "../../../src/client/index.ts";
import { clientTools } from "../../cli/client-tools.ts";
import { memoryIo } from "../../support/memory-io.ts";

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

/** Returns the output of a command that succeeds. */
export async function cli(url: string, args: readonly string[], input = ""): Promise<string> {
  const io = memoryIo({ env: { CONVERGE_LEDGER_URL: url }, input });
  if ((await runCli(args, io, clientTools)) !== 0) throw new Error(io.written.err());
  return io.written.out();
}
