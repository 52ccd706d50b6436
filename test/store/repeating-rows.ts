/**
 * Entries that repeat each other, as the spans of a chat do.
 *
 * @module
 */

import { createHash } from "node:crypto";
import type { Commit, NewRow, Tombstone } from "../../src/record/ledger/store-port.ts";
import { sampleHead, sampleRow, sampleTombstone } from "./sample-rows.ts";

/** Returns base64 that its name alone decides. */
export function photoNamed(name: string, bytes = 45_000): string {
  return createHash("shake128", { outputLength: bytes }).update(name).digest("base64");
}

/** Returns words of five characters that its name alone decides. */
export function textNamed(name: string, bytes = 12_000): string {
  return photoNamed(name, bytes).replaceAll(/(.{5})./g, "$1 ");
}

/** The wire begins with the id `e<log>.<sequence>`. */
export function spanRow(log: number, sequence: number, content: string | Uint8Array, key = "span"): NewRow {
  const id = `e${log}.${sequence}`;
  const wire = new Uint8Array(
    Buffer.concat([Uint8Array.of(0x0a, id.length), Buffer.from(id), Buffer.from(content)]),
  );
  return { ...sampleRow(log, sequence, { key, id }), wire };
}

/** Returns the commit that makes the context `trace-<log>` of the first rows of one log. */
export function traceOf(rows: readonly NewRow[]): Commit {
  const { log } = rows[0] as NewRow;
  return { rows, heads: [{ contextId: `trace-${log}`, from: undefined, to: sampleHead(log, rows.length) }] };
}

export function tombstoneOf({ log, sequence, findableId }: NewRow): Tombstone {
  return sampleTombstone(log, sequence, findableId);
}

/** Returns the wires of a chat's calls, each with all that came before. Its third question has a photo. */
export function historiesOf(name: string, turns: number): string[] {
  let history = "";
  return Array.from({ length: turns }, (_, turn) => {
    history += textNamed(`${name} ${turn}`, 3000) + (turn === 2 ? photoNamed(name) : "");
    return `${"call ".repeat(turn)}${history} end of ${turn}`;
  });
}
