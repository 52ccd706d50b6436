import { createLedgerClient, type LedgerClient } from "../../../src/client/index.ts";
import { reservedMetadataPrefix } from "../../../src/core/entry.ts";
import { send } from "../../../test/console/recorded-traces.ts";
import { readRecording } from "../../../test/console/recording.ts";
import { conversationIdOf, historyForms, turnsOfChat } from "../../../test/conversations/long-chat.ts";
import {
  readTraceRecording,
  recordsOfRecording,
  tracedConversation,
  traceRecordingNames,
} from "../../../test/conversations/trace-recording.ts";
import type { Line } from "../line.ts";
import { alternate } from "../measure/alternate.ts";
import { cpuSeconds } from "../measure/cpu-seconds.ts";
import { type Ledger, startLedger } from "../peers/ledger.ts";
import type { Row } from "../run/bench.ts";
import { storeThread } from "./conversations.ts";

/** Stores conversations, and returns their ids. */
type Store = (client: LedgerClient, url: string) => Promise<string[]>;

const storedChats = ["langgraph", "langgraph-python", "openai-agents", "adk", "pydantic-ai", "ai-sdk"];
/** Version 0.4.0 refuses a traced chat that is much longer. */
const tracedTurnsMax = 250;
/** Linux counts the time of a process in steps of 10 ms. */
const cpuSecondsMin = 1;

/** Each executable reads the same conversations on a server of its own. */
export const conversationsCpu: Row = {
  name: "conversations-cpu",
  needs: [],
  onRequest: true,
  run: async (bench): Promise<readonly Line[]> => {
    if (bench.olderServer === undefined) throw new Error("give the older executable with --older-server");
    await using ledger = await startLedger(bench);
    await using older = await startLedger({ ...bench, server: [bench.olderServer] });
    const lines: Line[] = [];
    for (const [name, store] of storesOf(bench.turns)) {
      const [ofOurs, ofOlder] = [await measureOf(ledger, store), await measureOf(older, store)];
      const { ours, theirs, ratio } = await alternate(bench.rounds, ofOurs, ofOlder);
      lines.push({
        what: `CPU to read a conversation: ${name}`,
        ours: { value: ours, unit: "ms" },
        against: { name: "the older version", value: theirs, unit: "ms" },
        bar: { score: { value: ratio, unit: "x" }, better: "less", atLeast: 1, aim: 0.5 },
      });
    }
    return lines;
  },
};

function* storesOf(turns: number): Generator<[name: string, Store]> {
  yield ["stored, ordinary", (client) => Array.fromAsync(storedChats, (name) => storeChat(client, name))];
  yield [
    "traced, ordinary",
    (_, url) => Array.fromAsync(traceRecordingNames(), (name) => storeTraces(url, name)),
  ];
  yield [`stored, ${turns} turns`, (client) => storeThread(client, turns).then(() => [`threads/${turns}`])];
  for (const form of historyForms) {
    const chat = { name: form, form, turns: Math.min(turns, tracedTurnsMax) };
    const store: Store = async (_, url) => {
      for (const records of turnsOfChat(chat)) await send(url, records);
      return [conversationIdOf(chat)];
    };
    yield [`traced, ${chat.turns} turns, history as ${form}`, store];
  }
}

async function storeChat(client: LedgerClient, name: string): Promise<string> {
  const entries = readRecording(name).entries.map(({ key, payload, metadata }) => {
    const own = Object.entries(metadata).filter(([each]) => !each.startsWith(reservedMetadataPrefix));
    return { key, payload, metadata: Object.fromEntries(own) };
  });
  await client.appendBatch(`chats/${name}`, entries);
  return `chats/${name}`;
}

async function storeTraces(url: string, name: string): Promise<string> {
  const folder = `${name.replaceAll(/\W/g, "-")}/`;
  await send(url, recordsOfRecording(readTraceRecording(name)), `${folder}otel/`);
  return folder + tracedConversation;
}

/** Returns a measurement of the server's milliseconds for one conversation. */
async function measureOf({ url, pid }: Ledger, store: Store): Promise<() => Promise<number>> {
  const client = createLedgerClient({ url });
  const ids = await store(client, url);
  return async () => {
    const before = await cpuSeconds(pid);
    for (let reads = ids.length; ; reads += ids.length) {
      for (const id of ids) await client.conversation(id);
      const seconds = (await cpuSeconds(pid)) - before;
      if (seconds >= cpuSecondsMin) return (1000 * seconds) / reads;
    }
  };
}
