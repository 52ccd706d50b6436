import type { EraseInput, EraseResult } from "../../src/record/erasure/erasures.ts";
import type { Ledger } from "../../src/record/ledger/ledger.ts";
import type { FaultyStore } from "../support/ledger-store.ts";
import {
  appendMany,
  entriesOf,
  type LedgerWorld,
  ledgerWorld,
  payloadText,
} from "../support/ledger-world.ts";

export const never = new AbortController().signal;

/** Returns a ledger whose context `c` has `count` entries. */
export async function worldOf(count: number): Promise<LedgerWorld> {
  const world = ledgerWorld();
  await appendMany(world.ledger, "c", count);
  return world;
}

/** Damages an entry in every read: its payload changes, and its hash does not. */
export function changePayload(store: FaultyStore, payload: string, changed: string): void {
  store.editPage = (page) => page.map((row) => ({ ...row, wire: replaced(row.wire, payload, changed) }));
}

export function replaced(wire: Uint8Array, text: string, changed: string): Uint8Array {
  return Buffer.from(Buffer.from(wire).toString("latin1").replace(text, changed), "latin1");
}

/** Returns the request to erase a range, or without one the whole context. */
export function request(
  contextId: string,
  from?: number,
  to = from,
  more: Partial<EraseInput> = {},
): EraseInput {
  const [first, last] = [from, to].map((sequence) => (sequence === undefined ? sequence : BigInt(sequence)));
  return { contextId, from: first, to: last, by: "operator", reason: "asked", idempotencyKey: "", ...more };
}

export function erase(ledger: Ledger, ...asked: Parameters<typeof request>): Promise<EraseResult> {
  return ledger.erasures.erase(request(...asked), never);
}

/** Returns the payloads of a context, with - for an erased entry and R for a record. */
export async function shape(ledger: Ledger, contextId: string): Promise<string> {
  const entries = await entriesOf(ledger, contextId);
  return entries
    .map((entry) => (entry.erased ? "-" : entry.key.endsWith("/erasure") ? "R" : payloadText(entry)))
    .join(" ");
}

export async function damageOf(ledger: Ledger, contextId: string): Promise<string[]> {
  const steps = await Array.fromAsync(ledger.integrity.verify({ kind: "context", contextId }, undefined));
  return steps.flatMap((step) => (step.kind === "damage" ? step.detail : []));
}
