import { type AgentLoad, agentLoad } from "../../rows/agents/load.ts";
import { type AgentMessage, agentMessages } from "../../rows/agents/messages.ts";
import { smallMessage, type Templates } from "../../rows/agents/templates.ts";
import type { Bench } from "../../run/bench.ts";
import { loads } from "../data.ts";
import type { Store } from "../stores/store.ts";
import { fastestLoad } from "./appends.ts";

/** No message of the load is shorter. */
const messageBytesMin = 300;
/** A prime. The messages are sorted by size, and steps of this length mix the sizes. */
const messageStride = 1237;

/** Returns which of so many `messages` an entry of a fill has. Each context gets messages of all sizes. */
export function messageIndex(context: number, position: number, messages: number): number {
  return ((context * loads.newestEntries + position) * messageStride) % messages;
}

/** Appends enough entries for both kinds of read to the first contexts, one entry a call and one context after the other. */
export async function fillForReads(bench: Bench, store: Store, contexts: number): Promise<void> {
  const callsEach = Math.max(loads.newestEntries, loads.newestOfKey * loads.keyInterval);
  const all = agentMessages();
  const messages = Array.from({ length: contexts * callsEach }, (_, call): AgentMessage => {
    const position = Math.floor(call / contexts);
    const message = all[messageIndex(call % contexts, position, all.length)] ?? smallMessage;
    return (position + 1) % loads.keyInterval === 0 ? { ...message, key: loads.readKey } : message;
  });
  await agentLoad(bench, {
    port: store.port,
    concurrency: store.concurrencies[0],
    templates: await store.appends(messages),
    contexts,
    seconds: "each-context",
    callsEach,
  });
}

export interface Reads {
  readonly templates: Templates;
  readonly contexts: number;
  /** An answer that is too short for so many entries fails the load. */
  readonly entries: number;
}

/** Returns the load of many readers, with the concurrency that the store is fastest with. */
export async function readLoad(
  bench: Bench,
  store: Store,
  { templates, contexts, entries }: Reads,
): Promise<Omit<AgentLoad, "seconds">> {
  const answerBytesMin = entries * messageBytesMin;
  return await fastestLoad(bench, store, { port: store.port, templates, contexts, answerBytesMin });
}
