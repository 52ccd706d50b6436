/**
 * Makes a long chat quickly, with all the batches that its answers would have left behind.
 *
 * @module
 */

import type { LedgerClient, LedgerEntry, NewEntry } from "../../../../src/client/index.ts";

const letters = "abcdefghijklmnopqrstuvwxyz";
const entriesPerCall = 1000;

/** Appends `count` copies of the only turn of a chat, each below the one before, and with other ids and words. */
export async function repeatFirstTurn(client: LedgerClient, contextId: string, count: number): Promise<void> {
  const entries = await Array.fromAsync(client.get(contextId));
  const copies = Array.from({ length: count }, (_, at) => copyOf(entries, at + 1)).flat();
  while (copies.length > 0) await client.appendBatch(contextId, copies.splice(0, entriesPerCall));
}

function copyOf(entries: readonly LedgerEntry[], copy: number): NewEntry[] {
  const idIn = (id: string, number: number): string => (number === 0 ? id : `${id}-${number}`);
  const previousAnswer = idIn(entries.at(-1)?.metadata["node"] ?? "", copy - 1);
  const shifted = (letter: string): string =>
    letters.charAt((letters.indexOf(letter) + copy) % letters.length);
  const changeValue = (name: string, value: unknown): unknown => {
    if (typeof value !== "string") return value;
    if (name === "text" || name === "delta") return value.replaceAll(/[a-z]/g, shifted);
    if (name === "producer" || name === "start") return String(Number(value) + copy * entries.length);
    return ["id", "messageId", "responseId", "node", "parent"].includes(name) ? idIn(value, copy) : value;
  };
  return entries.map((entry, at) => ({
    key: entry.key,
    payload: JSON.stringify(entry.json(), changeValue),
    metadata: {
      ...(JSON.parse(JSON.stringify(entry.metadata, changeValue)) as Record<string, string>),
      ...(at === 0 && { parent: previousAnswer }),
    },
  }));
}
