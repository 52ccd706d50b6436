import { defined } from "../core/defined.ts";
import { accountsFor, erasureKey, type RecordedErasure, recordedErasure } from "../core/erasure.ts";
import type { Hasher } from "../core/hasher.ts";
import type { Entry } from "../gen/converge/context/v1/context_pb.ts";
import type { CheckpointFollower } from "./checkpoint-follower.ts";
import { storedFields } from "./entry.ts";
import type { LedgerClient } from "./ledger-client.ts";
import { VerificationError } from "./verification-error.ts";
import { provenTree, verifiedHash } from "./verified-history.ts";

export interface ProvenErasuresParts {
  readonly client: LedgerClient;
  readonly contextId: string;
  readonly follower: CheckpointFollower;
  readonly hasher: Hasher;
  readonly signal: AbortSignal | undefined;
}

/** An erased entry cannot be hashed. So that a server cannot withhold one that way, it must show the signed record of the erasure. */
export class ProvenErasures {
  readonly #parts: ProvenErasuresParts;
  /** Those that later entries may need. */
  #proven: RecordedErasure[] = [];

  constructor(parts: ProvenErasuresParts) {
    this.#parts = parts;
  }

  /** Takes entries in order. Throws VerificationError for one that is erased without a record, or ConnectError. */
  async check({ sequence, erased, id, key, payload, metadata }: Entry): Promise<void> {
    if (erased === undefined) return;
    if (id.length + key.length + payload.length + Object.keys(metadata).length > 0)
      throw new VerificationError(
        "entry-changed",
        `entry ${sequence} came as erased, and has contents`,
        sequence,
      );
    this.#proven = this.#proven.filter(({ to }) => to >= sequence);
    if (this.#proven.some((erasure) => accountsFor(erasure, Number(sequence), erased))) return;
    const { client, contextId, signal } = this.#parts;
    const named = erased.recordSequence > sequence ? erased.recordSequence - 1n : sequence;
    // A record that was re-appended after a fork is elsewhere than the entry says.
    for (const range of [{ after: named, limit: 1 }, { after: sequence }]) {
      for await (const record of client.get(contextId, {
        ...range,
        key: erasureKey,
        ...defined({ signal }),
      })) {
        const erasure = recordedErasure(storedFields(record));
        if (erasure === undefined || !accountsFor(erasure, Number(sequence), erased)) continue;
        await this.#prove(record);
        this.#proven.push(erasure);
        return;
      }
    }
    throw new VerificationError(
      "entry-changed",
      `entry ${sequence} came as erased, and no entry records that`,
      sequence,
    );
  }

  async #prove(record: Entry): Promise<void> {
    const { client, contextId, follower, hasher, signal } = this.#parts;
    const { sequence } = record;
    const leaf = verifiedHash(contextId, record, hasher);
    const { proof } = await client.integrity.proveInclusion(
      contextId,
      { sequence, treeSize: sequence },
      defined({ signal }),
    );
    await follower.confirm(provenTree(record, leaf, proof, hasher), signal);
  }
}
