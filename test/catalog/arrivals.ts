/**
 * The entries of a chat in the pieces in which they arrive.
 *
 * @module
 */

import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import { contextsOfChat, conversationIdOf, historyForms } from "../conversations/long-chat.ts";
import { everyRecordingFile, loadRecording } from "../recordings/recordings.ts";
import type { SeededRandom } from "../sim/harness/seeded-random.ts";
import { sized } from "../support/sized.ts";

export type Arrival = readonly [contextId: string, entry: Entry];

export interface Chat {
  readonly id: string;
  /** Each piece is followed by a reading. */
  readonly pieces: readonly (readonly Arrival[])[];
}

export type NamedChat = readonly [name: string, load: () => Chat];

/** Returns a chat of so many turns in each form of history, and a sample of the recordings whose paths match. */
export function recordedChats(paths: RegExp, turns: number): NamedChat[] {
  const recordings = everyRecordingFile
    .filter(({ path, scenario }) => paths.test(path) && scenario !== "layouts")
    .filter((_, at) => at % sized(12, 1) === 0);
  return [
    ...historyForms.map((form) => {
      const chat = { name: "long", form, turns };
      return [form, () => chatOf(conversationIdOf(chat), contextsOfChat(chat))] as const;
    }),
    ...recordings.map((file) => {
      const load = (): Chat => {
        const { head, contexts } = loadRecording(file);
        return chatOf(head.context, contexts);
      };
      return [`${file.scenario}.${file.name}`, load] as const;
    }),
  ];
}

/** Each piece is a trace with its pointers, or a single entry of another context. */
function chatOf(id: string, contexts: ReadonlyMap<string, readonly Entry[]>): Chat {
  const waiting = new Map([...contexts].filter(([contextId]) => contextId.includes("/traces/")));
  const others = [...contexts].filter(([contextId]) => !waiting.has(contextId));
  const arrivalsOf = (contextId: string): Arrival[] => {
    const entries = waiting.get(contextId) ?? [];
    waiting.delete(contextId);
    return entries.map((entry) => [contextId, entry]);
  };
  const pieces = others.flatMap(([contextId, entries]) =>
    entries.map((entry): Arrival[] => {
      const pointed = [...waiting.keys()].find((each) => Buffer.from(entry.payload).includes(each));
      return [...arrivalsOf(pointed ?? ""), [contextId, entry]];
    }),
  );
  return { id, pieces: [...pieces, ...[...waiting.keys()].map(arrivalsOf)] };
}

/** Some pieces and some entries come late, and the pieces end anywhere. */
export function disordered({ id, pieces }: Chat, random: SeededRandom, readings: number): Chat {
  const delayed = <Item>(items: readonly Item[], share: number, places: number): Item[] =>
    items
      .map((item, at) => ({ item, at: at + (random.between(0, 99) < share ? random.between(1, places) : 0) }))
      .toSorted((one, other) => one.at - other.at)
      .map(({ item }) => item);
  const arrivals = delayed(delayed(pieces, random.between(0, 20), 3).flat(), random.between(0, 10), 20);
  return { id, pieces: joined(arrivals, random, readings) };
}

/** Returns at most so many runs of random lengths. */
export function joined<Item>(items: readonly Item[], random: SeededRandom, count: number): Item[][] {
  if (items.length <= count) return items.map((item) => [item]);
  const cuts = Array.from({ length: count - 1 }, () => random.between(1, items.length - 1));
  const ends = [...new Set([...cuts, items.length])].toSorted((one, other) => one - other);
  return ends.map((end, at) => items.slice(ends[at - 1] ?? 0, end));
}
