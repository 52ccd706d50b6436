import { AIMessage, HumanMessage } from "@langchain/core/messages";
import { emptyCheckpoint, uuid6 } from "@langchain/langgraph-checkpoint";
import { LedgerSaver } from "../../../src/adapters/langgraph/index.ts";
import { createLedgerClient, type LedgerClient, type NewEntry } from "../../../src/client/index.ts";
import { reservedMetadataPrefix } from "../../../src/core/entry.ts";
import { readRecording } from "../../../test/console/recording.ts";
import type { Line } from "../line.ts";
import { alternate } from "../measure/alternate.ts";
import { median } from "../measure/statistics.ts";
import { startLedger } from "../peers/ledger.ts";
import type { Row } from "../run/bench.ts";
import { updateLogOfLogs } from "./agents/ledger-state.ts";
import { agentLoad } from "./agents/load.ts";
import type { AgentMessage } from "./agents/messages.ts";
import { batchTemplates } from "./agents/templates.ts";

const callsPerTurn = 5;
const pageSize = 20;
const recordings = ["langgraph", "openai-agents", "adk", "langgraph-python"];

/** The first page of the list must not cost more in a larger ledger. */
export const conversationsList: Row = {
  name: "conversations-list",
  needs: ["gcc"],
  onRequest: true,
  run: async (bench): Promise<readonly Line[]> => {
    const [many, few] = [bench.agentContexts, Math.max(pageSize, Math.round(bench.agentContexts / 100))];
    await using large = await startLedger(bench);
    await using small = await startLedger(bench);
    const [ofMany, ofFew] = [createLedgerClient({ url: large.url }), createLedgerClient({ url: small.url })];
    const templates = await batchTemplates(bench, beginnings(2));
    await agentLoad(bench, {
      port: large.ports.grpc,
      templates,
      contexts: Math.max(1, many - few),
      seconds: "each-context",
    });
    for (const client of [ofMany, ofFew]) await storeNewest(client, few);
    for (const ledger of [large, small]) await updateLogOfLogs(ledger);
    const pageMs = (client: LedgerClient) => (): Promise<number> =>
      medianMs(pageSize, async () => (await client.conversations({ limit: pageSize })).conversations.length);
    const { ours, theirs, ratio } = await alternate(bench.rounds, pageMs(ofMany), pageMs(ofFew));
    const beganMs = performance.now();
    const { gaps } = await ofFew.conversations({ user: "nobody", byId: true });
    if (gaps.length > 0) throw new Error(`the list has gaps: ${gaps.join("; ")}`);
    return [
      {
        what: `the first page of conversations among ${many.toLocaleString("en")}`,
        ours: { value: ours, unit: "ms" },
        against: { name: `among ${few.toLocaleString("en")}`, value: theirs, unit: "ms" },
        bar: { score: { value: ratio, unit: "x" }, better: "less", atLeast: 2, aim: 1.2 },
      },
      {
        what: "searching for a user, for each conversation",
        ours: { value: (1000 * (performance.now() - beganMs)) / few, unit: "µs" },
      },
    ];
  },
};

/** Reading must take time in proportion to the turns. */
export const conversationsRead: Row = {
  name: "conversations-read",
  needs: [],
  onRequest: true,
  run: async (bench): Promise<readonly Line[]> => {
    await using ledger = await startLedger(bench);
    const client = createLedgerClient({ url: ledger.url });
    const [long, short] = [bench.turns, Math.ceil(bench.turns / 10)];
    for (const turns of [long, short]) await storeThread(client, turns);
    const turnUs = (turns: number) => async (): Promise<number> =>
      (1000 * (await medianMs(turns, async () => (await client.conversation(`threads/${turns}`)).turns))) /
      turns;
    const { ours, theirs, ratio } = await alternate(bench.rounds, turnUs(long), turnUs(short));
    return [
      {
        what: `reading a LangGraph thread of ${long.toLocaleString("en")} turns, for each turn`,
        ours: { value: ours, unit: "µs" },
        against: { name: `of ${short} turns`, value: theirs, unit: "µs" },
        bar: { score: { value: ratio, unit: "x" }, better: "less", atLeast: 1.5, aim: 1 },
      },
    ];
  },
};

/** Returns the first entries of each recording. */
function beginnings(entries: number): (AgentMessage & NewEntry)[][] {
  return recordings.map((name) =>
    readRecording(name)
      .entries.slice(0, entries)
      .map(({ key, payload, metadata }) => {
        const own = Object.entries(metadata).filter(([each]) => !each.startsWith(reservedMetadataPrefix));
        return { key, payload, metadata: Object.fromEntries(own) };
      }),
  );
}

async function storeNewest(client: LedgerClient, count: number): Promise<void> {
  const batches = beginnings(12);
  for (let at = 0; at < count; at++)
    await client.appendBatch(`chats/${Bun.MD5.hash(String(at), "hex")}`, batches[at % batches.length] ?? []);
}

/** Gives the checkpointer a write and a checkpoint for each message, as a graph does. */
export async function storeThread(client: LedgerClient, turns: number): Promise<void> {
  // Writes the same JSON as LangGraph's serializer, which needs minutes for all checkpoints of a long thread.
  const serde = {
    dumpsTyped: (value: unknown) =>
      Promise.resolve<[string, Uint8Array]>(["json", Buffer.from(JSON.stringify(value))]),
    loadsTyped: (_: string, data: Uint8Array | string) =>
      Promise.resolve(JSON.parse(Buffer.from(data).toString())),
  };
  const saver = new LedgerSaver({ client, prefix: "threads/", serde });
  const put = (config: object, messages: readonly object[]): Promise<object> => {
    const step = messages.length;
    const channels = { channel_values: { messages }, channel_versions: { messages: step + 1 } };
    const checkpoint = { ...emptyCheckpoint(), id: uuid6(step), ...channels };
    return saver.put(config, checkpoint, { source: "loop", step, parents: {} });
  };
  let messages: object[] = [];
  let config = await put({ configurable: { thread_id: String(turns), checkpoint_ns: "" } }, messages);
  for (let at = 0; at < 2 * turns; at++) {
    const fields = { id: crypto.randomUUID(), content: `Message ${at}. ${"Ferns like shade. ".repeat(12)}` };
    const message = (at % 2 === 0 ? new HumanMessage(fields) : new AIMessage(fields)).toJSON();
    await saver.putWrites(config, [["messages", [message]]], crypto.randomUUID());
    messages = [...messages, message];
    config = await put(config, messages);
  }
}

/** Throws unless each call returns the expected number. */
async function medianMs(expected: number, call: () => Promise<number>): Promise<number> {
  const times: number[] = [];
  while (times.length < callsPerTurn) {
    const beganMs = performance.now();
    const found = await call();
    times.push(performance.now() - beganMs);
    if (found !== expected) throw new Error(`a call has found ${found} of ${expected}`);
  }
  return median(times);
}
