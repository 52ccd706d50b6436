import type { Hasher } from "../../../src/core/hasher.ts";
import { type Commit, type Head, type NewRow, nodeLogId } from "../../../src/record/ledger/store-port.ts";
import { leafHash } from "../../../src/core/tlog/evidence.ts";
import { firstGeneration } from "../../../src/core/tlog/origin.ts";
import { headRecord } from "../../../src/core/tlog/records.ts";

/** Writes the log of logs of a new ledger along with its contexts, which spares the server a read of each. */
export class FillLeaves {
  readonly #log: number;
  readonly #hasher: Hasher;
  #head: Head | undefined;

  constructor(log: number, hasher: Hasher) {
    this.#log = log;
    this.#hasher = hasher;
  }

  /** Takes a commit of new contexts with one entry each, whose hash is then the root. Returns it with their leaves. */
  addTo({ rows, heads }: Commit): Commit {
    const [log, from] = [this.#log, this.#head];
    let { latest, bytes } = from ?? { latest: 0, bytes: 0 };
    const leaves = heads.map(({ contextId }, index): NewRow => {
      const root = (rows[index] as NewRow).contentHash;
      const wire = headRecord({ contextId, generation: firstGeneration, size: 1, root });
      const contentHash = leafHash(wire, this.#hasher);
      latest += 1;
      bytes += wire.length;
      return { log, sequence: latest, key: contextId, contentHash, wire, findableId: undefined };
    });
    const appendedAtNs = heads.at(-1)?.to.appendedAtNs ?? 0n;
    const createdAtNs = from?.createdAtNs ?? appendedAtNs;
    this.#head = { log, latest, lamport: 0n, appendedAtNs, bytes, createdAtNs };
    return {
      rows: [...rows, ...leaves],
      heads: [...heads, { contextId: nodeLogId, from, to: this.#head }],
      logged: heads.map(({ contextId, to }) => ({ contextId, size: 1, log: to.log })),
    };
  }
}
