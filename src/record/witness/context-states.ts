/**
 * The size and root that a witness has cosigned last under each hashed origin. The origins of a ledger are spread over 1,024 files by
 * their hash, so a request reads and replaces one small file, and memory holds only a count for each file.
 *
 * @module
 */

import { hash } from "node:crypto";
import { base64, unbase64 } from "../../core/base64.ts";
import type { TreeHead } from "../proofs/integrity.ts";
import type { HashedOrigin } from "../../core/tlog/hashed-origin.ts";
import { KeyedSerialQueue } from "../../system/tasks/serial.ts";
import type { WitnessFiles } from "./files.ts";

/** The state of one origin, while no other request can change it. */
export interface ContextState {
  readonly kept: TreeHead | undefined;
  /** Resolves when `head` is on disk; with false, and without a write, if the origin is new and its ledger has `originsMax` already. */
  readonly replace: (head: TreeHead, originsMax: number) => Promise<boolean>;
}

const filesPerLedger = 1024;

export class ContextStates {
  readonly #files: Pick<WitnessFiles, "read" | "write">;
  /** By file name. */
  readonly #turns = new KeyedSerialQueue();
  /** Files that this process has written completely. After a crash or a failure a file can be read before it is on disk. */
  readonly #synced = new Set<string>();
  /** By ledger name: the number of origins in each file. Read when the ledger first needs a new origin. */
  readonly #counts = new Map<string, Promise<Uint32Array>>();

  constructor(files: Pick<WitnessFiles, "read" | "write">) {
    this.#files = files;
  }

  /** Rejects if the state is damaged, or cannot be read or written. */
  withState<Result>(origin: HashedOrigin, work: (state: ContextState) => Promise<Result>): Promise<Result> {
    const { ledgerName, generation } = origin;
    const index = Number.parseInt(origin.hash.slice(0, 3), 16) % filesPerLedger;
    const name = this.#fileName(ledgerName, index);
    const key = `${origin.hash}@${generation} `;
    return this.#turns.run(name, async () => {
      const lines = await this.#read(name);
      const own = lines.find((line) => line.startsWith(key));
      const [, size, root = ""] = own?.split(" ") ?? [];
      const replace = async (head: TreeHead, originsMax: number): Promise<boolean> => {
        const line = `${key}${head.size} ${base64(head.root)}`;
        if (line === own && this.#synced.has(name)) return true;
        if (own === undefined) {
          const counts = await this.#countsOf(ledgerName);
          // This corrects the count after a write that has failed.
          counts[index] = lines.length;
          if (counts.reduce((sum, count) => sum + count) >= originsMax) return false;
          counts[index] = lines.length + 1;
        }
        const body = [...lines.filter((other) => other !== own), line].join("\n");
        this.#synced.delete(name);
        await this.#files.write(name, `${hash("sha256", body)}\n${body}`);
        this.#synced.add(name);
        return true;
      };
      const kept =
        own === undefined ? undefined : { size: Number(size), root: unbase64(root) ?? new Uint8Array() };
      return await work({ kept, replace });
    });
  }

  #fileName(ledgerName: string, index: number): string {
    return `contexts-${hash("sha256", ledgerName).slice(0, 32)}-${index}`;
  }

  /** A file begins with the SHA-256 of its other lines: a line that is lost would let an origin begin again. */
  async #read(name: string): Promise<string[]> {
    const text = await this.#files.read(name);
    if (text === undefined) return [];
    const [digest, ...lines] = text.split("\n");
    if (digest !== hash("sha256", lines.join("\n"))) throw new Error(`${name} is damaged`);
    return lines;
  }

  #countsOf(ledgerName: string): Promise<Uint32Array> {
    return this.#counts.getOrInsertComputed(ledgerName, async () => {
      const counts = new Uint32Array(filesPerLedger);
      try {
        for (const index of counts.keys()) {
          // Not verified: a damaged file stops only its own origins.
          const text = await this.#files.read(this.#fileName(ledgerName, index));
          counts[index] = (text ?? "").split("\n").length - 1;
        }
        return counts;
      } catch (error) {
        this.#counts.delete(ledgerName);
        throw error;
      }
    });
  }
}
