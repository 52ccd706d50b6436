import { createLedgerClient } from "../../../../src/client/ledger-client.ts";
import type { Line } from "../../line.ts";
import { ledgerFileBytes } from "../../measure/ledger-file-bytes.ts";
import { type Ledger, startLedger } from "../../peers/ledger.ts";
import { type Row, scratchDirectory } from "../../run/bench.ts";
import { type Conversation, generatedConversations, recordedConversations } from "./conversations.ts";
import { checkStoredEntries, updateLogOfLogs } from "./ledger-state.ts";
import { contextPrefix } from "./templates.ts";

const conversationsAtOnce = 128;

/** The growth of the ledger file by conversations whose messages are appended one by one. */
export const agentsDisk: Row = {
  name: "agents-disk",
  needs: [],
  run: async (bench): Promise<readonly Line[]> => {
    const conversations =
      bench.messagesFile === undefined
        ? await generatedConversations(Math.ceil(bench.agentContexts / 25))
        : await recordedConversations(bench.messagesFile);
    const messages = conversations.flat();
    await using data = await scratchDirectory(bench, "agents-disk");
    await using ledger = await startLedger(bench, data.path);
    const emptyBytes = ledgerFileBytes(data.path);
    await appendAll(ledger, conversations);
    await checkStoredEntries(ledger, messages.length);
    await updateLogOfLogs(ledger);
    const stored = (ledgerFileBytes(data.path) - emptyBytes) / messages.length;
    const payload =
      messages.reduce((bytes, message) => bytes + Buffer.byteLength(message), 0) / messages.length;
    return [
      {
        what: "on disk for one agent message",
        ours: { value: stored, unit: "B" },
        against: { name: "its payload", value: payload, unit: "B" },
        bar: { score: { value: stored / payload, unit: "x" }, better: "less", atLeast: 1.1, aim: 0.6 },
        note: `${messages.length.toLocaleString("en")} ${bench.messagesFile === undefined ? "generated" : "recorded"}`,
      },
    ];
  },
};

async function appendAll({ url }: Ledger, conversations: readonly Conversation[]): Promise<void> {
  const client = createLedgerClient({ url });
  const remaining = conversations.values();
  const appendRemaining = async (): Promise<void> => {
    for (const conversation of remaining) {
      const contextId = contextPrefix + crypto.randomUUID();
      for (const message of conversation) await client.append(contextId, "message", message);
    }
  };
  await Promise.all(Array.from({ length: conversationsAtOnce }, appendRemaining));
}
