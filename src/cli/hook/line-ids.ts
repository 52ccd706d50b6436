/**
 * The ids of the lines that the hook has stored, in a file for each context. They identify the copies of erased lines once the
 * original transcript is deleted. Agents draw these ids at random, so they say nothing about a text.
 *
 * @module
 */

import { hash } from "node:crypto";
import { appendFileSync, mkdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { parseJson } from "../../readers/formats/values.ts";
import { asObject } from "../../core/json-values.ts";
import { unlessThrown } from "../../core/unless-thrown.ts";
import { idsOf } from "../import/erased/lines.ts";

export class LineIds {
  readonly #directory: string;

  constructor(directory: string) {
    this.#directory = directory;
  }

  /** Takes a receipt for each entry. */
  add(
    contextId: string,
    entries: readonly { readonly payload: Uint8Array }[],
    receipts: readonly { readonly sequence: bigint | string }[],
  ): void {
    const rows = entries.flatMap(({ payload }, index) => {
      const [id] = idsOf(asObject(parseJson(payload)));
      return id === undefined ? [] : `${receipts[index]?.sequence} ${id}\n`;
    });
    if (rows.length === 0) return;
    unlessThrown(() => {
      mkdirSync(this.#directory, { recursive: true, mode: 0o700 });
      appendFileSync(this.#pathOf(contextId), rows.join(""));
    });
  }

  /** Returns the ids by the sequences of their entries. */
  read(contextId: string): Map<number, string> {
    const text = unlessThrown(() => readFileSync(this.#pathOf(contextId), "utf8")) ?? "";
    return new Map(text.matchAll(/^(\d+) (\S+)$/gm).map(([, sequence, id = ""]) => [Number(sequence), id]));
  }

  changedAtMs(contextId: string): number | undefined {
    return unlessThrown(() => statSync(this.#pathOf(contextId), { throwIfNoEntry: false }))?.mtimeMs;
  }

  #pathOf(contextId: string): string {
    return join(this.#directory, hash("sha256", contextId).slice(0, 32));
  }
}
