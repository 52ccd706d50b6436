/**
 * The form and the caveat of a stored item that a reader does not understand.
 *
 * @module
 */

import type { Caveat } from "../caveat.ts";
import { dataPart, type Message } from "../message.ts";

const role = "other";
const caveat: Caveat = {
  kind: "unknown",
  text: "some items are of an unknown kind, and are shown raw: read them there, or try a newer version of the ledger",
  affectsSums: true,
};

export function unknownItem(label: string, value: unknown): Message {
  return { role, parts: [dataPart(label, value)] };
}

export function caveatsOfUnknownItems(messages: readonly Message[]): Caveat[] {
  return messages.some((message) => message.role === role && message.parts[0]?.kind === "data")
    ? [caveat]
    : [];
}
