/**
 * The field `erasures` of a dump's line. The first entry after a gap has the erasure records of its context, so that the copy of
 * the context is erased in the same places and for the same reasons.
 *
 * @module
 */

import { storedFields } from "../client/entry.ts";
import { erasureKey, isSequence, isText, type RecordedErasure, recordedErasure } from "../core/erasure.ts";
import { asObject } from "../core/json-values.ts";
import { limits } from "../core/limits.ts";
import { utf8Length } from "../core/utf8.ts";
import type { Session } from "./session.ts";

/** With the time of its record. */
export type DumpedErasure = Omit<RecordedErasure, "lastAtNs"> & { readonly appendedAtNs: bigint };

/** Of one context. Keeps a line to a few megabytes. */
const erasuresMax = 10_000;
const byBytesMax = 1024;

/** Follows the entries of a dump that has all entries of its contexts. */
export class GapFinder {
  readonly #session: Session;
  /** Infinity once the context's erasures are printed. */
  readonly #last = new Map<string, number>();

  constructor(session: Session) {
    this.#session = session;
  }

  /** Returns the sequence before the first gap of a context if this entry follows it. */
  gapBefore(contextId: string, sequence: number): number | undefined {
    const last = this.#last.get(contextId) ?? 0;
    if (last < Infinity) this.#last.set(contextId, sequence > last + 1 ? Infinity : sequence);
    return sequence > last + 1 ? last : undefined;
  }

  /** Returns the JSON of the field; undefined if there are no records after the sequence. */
  async erasuresAfter(contextId: string, sequence: number): Promise<string | undefined> {
    const { client, signal } = this.#session;
    const erasures = [];
    const range = { key: erasureKey, after: BigInt(sequence), limit: erasuresMax, signal };
    for await (const entry of client.get(contextId, range)) {
      const erasure = recordedErasure(storedFields(entry));
      if (erasure === undefined) continue;
      const { from, to, isWhole: whole, by, reason } = erasure;
      const times = { erasedAtNs: String(erasure.erasedAtNs), appendedAtNs: String(entry.appendedAtNs) };
      erasures.push({ sequence: erasure.sequence, from, to, whole, by, reason, ...times });
    }
    return erasures.length === 0 ? undefined : JSON.stringify(erasures);
  }
}

/** Reads the JSON of the field. Throws an Error that says what is wrong with it. */
export function erasuresOfJson(json: string): DumpedErasure[] {
  const list: unknown = JSON.parse(json);
  if (!Array.isArray(list) || list.length > erasuresMax)
    throw new Error(`"erasures" is not a list of up to ${erasuresMax} erasures`);
  return list.map((item, at) => {
    const { sequence, from, to, whole, by, reason, ...times } = asObject(item);
    const [erasedAtNs, appendedAtNs] = [timeOf(times["erasedAtNs"]), timeOf(times["appendedAtNs"])];
    const isRange = isSequence(sequence) && isSequence(from) && isSequence(to) && from <= to && to < sequence;
    const isSaid =
      isText(by) &&
      utf8Length(by) <= byBytesMax &&
      isText(reason) &&
      utf8Length(reason) <= limits.erasureReasonBytesMax;
    if (!isRange || !isSaid || erasedAtNs === undefined || appendedAtNs === undefined)
      throw new Error(
        `erasure ${at + 1} of "erasures" is not as "converge-ledger dump" writes it; dump the context again`,
      );
    return { sequence, from, to, isWhole: whole === true, by, reason, erasedAtNs, appendedAtNs };
  });
}

function timeOf(value: unknown): bigint | undefined {
  return typeof value === "string" && /^[0-3]?\d{1,18}$/.test(value) ? BigInt(value) : undefined;
}
