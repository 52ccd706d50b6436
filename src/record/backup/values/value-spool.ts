/**
 * Keeps the values of the pieces that were read, and puts payloads back into their entries.
 *
 * @module
 */

import { setImmediate } from "node:timers/promises";
import { joinBytes } from "../../../core/join-bytes.ts";
import { limits } from "../../../core/limits.ts";
import type { Piece, SharedPayload } from "../../../gen/converge/backup/v1/files_pb.ts";
import type { BackupRun } from "../../../gen/converge/ledger/v1/backup_pb.ts";
import { entryKey, numbersIn, payloadKey } from "./piece-values.ts";
import { ScratchTable } from "./scratch-table.ts";

export class ValueSpool implements Disposable {
  readonly #values = new ScratchTable("(number INTEGER PRIMARY KEY, chunk BLOB)");

  add({ valueNumbers, values }: Piece): void {
    for (const [at, number] of valueNumbers.entries())
      this.#values.ask("REPLACE INTO scratch VALUES (?, ?)", number, values[at] as Uint8Array);
  }

  remove({ valueNumbers }: Piece): void {
    for (const number of valueNumbers) this.#values.ask("DELETE FROM scratch WHERE number = ?", number);
  }

  removeBelow(number: number): void {
    this.#values.ask("DELETE FROM scratch WHERE number < ?", number);
  }

  /** Yields one run at a time, as all together may be very large. An entry whose values are missing will not have its hash. */
  async *wholeRuns({ runs, payloads }: Piece): AsyncGenerator<BackupRun, void> {
    const byEntry = new Map(payloads.map((payload) => [payloadKey(payload), payload]));
    for (const run of runs) {
      const whole = (wire: Uint8Array, at: number): Uint8Array => {
        const payload = byEntry.get(entryKey(run.contextId, Number(run.after) + at + 1));
        return payload === undefined ? wire : this.#withPayload(wire, payload);
      };
      // Timers keep the lock of the place alive.
      if (byEntry.size > 0) await setImmediate();
      yield byEntry.size === 0 ? run : { ...run, entries: run.entries.map(whole) };
    }
  }

  [Symbol.dispose](): void {
    this.#values[Symbol.dispose]();
  }

  #withPayload(wire: Uint8Array, { offset, ranges }: SharedPayload): Uint8Array {
    const chunks: Uint8Array[] = [];
    let bytes = 0;
    for (const number of numbersIn(ranges)) {
      const chunk = this.#values.ask("SELECT chunk FROM scratch WHERE number = ?", number);
      if (!(chunk instanceof Uint8Array) || (bytes += chunk.length) > limits.backupFileBytesMax) return wire;
      chunks.push(chunk);
    }
    return joinBytes([wire.subarray(0, offset), ...chunks, wire.subarray(offset)]);
  }
}
