/**
 * The rows of a commit that get the shared form, as the last arguments of `ledger.commit_sharing` in `migrations/0019-shared-values.sql`.
 * They carry all their bytes, so the database alone decides what it has already, and whether it may share yet.
 *
 * @module
 */

import type { NewRow } from "../../ledger/store-port.ts";
import { compressed } from "../heap/heap-rows.ts";
import { sharingBytesMin, sharingKeys, type SharingRule } from "../values/sharing-rule.ts";
import type { Value } from "../values/value-tree.ts";
import { records } from "./connection.ts";

type Fields = readonly (number | undefined)[];

export class SharedRows {
  /** The rests and the hashes, which stand first in the bytes of the commit. */
  readonly pieces: Uint8Array[] = [];
  readonly #rule: SharingRule;
  readonly #rests: Fields[] = [];
  readonly #parts: Fields[] = [];
  /** SQL counts from 1. */
  #next = 1;

  constructor(rule: SharingRule) {
    this.#rule = rule;
  }

  /** Undefined if no row is shared. */
  get arguments(): [rests: string, parts: string] | undefined {
    if (this.#rests.length === 0) return undefined;
    return [records(this.#rests, (fields) => fields), records(this.#parts, (fields) => fields)];
  }

  /** Returns the row, with only the beginning of its wire if it is shared. */
  take(row: NewRow): NewRow {
    const { log, sequence, key, wire } = row;
    if (wire.length < sharingBytesMin || !sharingKeys.includes(key)) return row;
    const form = this.#rule.formOf(wire, compressed(wire).length);
    if (form === undefined) return row;
    const rest = wire.subarray(form.beginning.length);
    const restAt = this.#add(rest);
    this.#rests.push([log, sequence, restAt, rest.length]);
    const addParts = (parts: readonly Value[], parentAt: number | undefined): void => {
      for (const [number, { hash, bytes, parts: own }] of parts.entries()) {
        const hashAt = this.#add(hash);
        const chunk =
          own.length === 0 ? [restAt + bytes.byteOffset - rest.byteOffset, bytes.length] : noChunk;
        this.#parts.push([log, sequence, parentAt, number, hashAt, ...chunk]);
        addParts(own, hashAt);
      }
    };
    addParts(form.parts, undefined);
    return { ...row, wire: form.beginning };
  }

  /** Returns its place. */
  #add(piece: Uint8Array): number {
    this.pieces.push(piece);
    this.#next += piece.length;
    return this.#next - piece.length;
  }
}

const noChunk: Fields = [undefined, undefined];
