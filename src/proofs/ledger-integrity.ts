import { refused } from "../core/reasons.ts";
import { ByteWriter } from "../core/byte-writer.ts";
import { writeRecord } from "../core/entry.ts";
import { hashBytes, type Hasher, type ProfileName } from "../core/hasher.ts";
import { limits } from "../core/limits.ts";
import { sameBytes } from "../core/same-bytes.ts";
import { checkContextId } from "../core/validate.ts";
import type { Holder } from "../core/shared-pool.ts";
import type { ContextState } from "../ledger/context-state.ts";
import { decodeUnerased, entryDamaged } from "../ledger/data-loss.ts";
import { fromStoreError, historyReplaced, rethrowForClient } from "../ledger/store-failure.ts";
import { nodeLogId, type StoredEntry } from "../ledger/store-port.ts";
import { contextNotFound } from "./checkpoints.ts";
import { subtreeWidth } from "./completed-subtrees.ts";
import type {
  Consistency,
  ContextEvidence,
  Cosigned,
  CosignedEvidence,
  Evidence,
  Inclusion,
  Integrity,
  LogName,
  SignedCheckpoint,
  Tile,
  TreeHead,
  VerifyStep,
} from "./integrity.ts";
import type { SeedTrees } from "./seed-trees.ts";
import { formatEvidence } from "./tlog/evidence.ts";
import type { TreeAt } from "./trees.ts";
import { noWitnessPolicy, proveInTwoSteps, type TwoStepParts } from "./two-step-proofs.ts";

export interface IntegrityParts extends TwoStepParts {
  readonly seedTrees: SeedTrees;
}

/** {@link Integrity} over the parts of a ledger. */
export class LedgerIntegrity implements Integrity {
  readonly #parts: IntegrityParts;

  constructor(parts: IntegrityParts) {
    this.#parts = parts;
  }

  treeHead(log: LogName, size: bigint | undefined, profile: ProfileName, holder?: Holder): Promise<TreeHead> {
    return this.#with(log, async (state) => {
      const tree = treeAt(state, size, "tree_size");
      const root =
        profile === "seed"
          ? await this.#parts.seedTrees.root(state, tree.size, holder)
          : await this.#parts.trees.root(tree);
      return { size: tree.size, root };
    });
  }

  inclusion(
    contextId: string,
    sequence: bigint,
    size: bigint | undefined,
    profile: ProfileName,
    holder?: Holder,
  ): Promise<Inclusion> {
    return this.#with({ kind: "context", contextId }, async (state) => {
      const tree = treeAt(state, size, "tree_size");
      const index = indexOf(sequence, tree);
      if (profile === "seed") return await this.#parts.seedTrees.inclusion(state, index, tree.size, holder);
      return await this.#parts.trees.proof(tree, index);
    });
  }

  evidence(contextId: string, sequence: bigint): Promise<Evidence> {
    return this.#with({ kind: "context", contextId }, async (state) => {
      indexOf(sequence, treeAt(state, undefined, "tree_size"));
      const checkpoint = await this.#parts.checkpoints.sign(state);
      const tree = { log: state.head?.log ?? 0, size: checkpoint.size };
      const inclusion = await this.#parts.trees.proof(tree, Number(sequence) - 1);
      return { inclusion, record: await this.#record(state, inclusion.index), checkpoint };
    });
  }

  cosignedEvidence(
    contextId: string,
    sequence: bigint,
    cosigned: Cosigned,
    holder?: Holder,
  ): Promise<CosignedEvidence> {
    return this.#with({ kind: "context", contextId }, async (state) => {
      const index = indexOf(sequence, treeAt(state, undefined, "tree_size"));
      const record = await this.#record(state, index);
      const { outsiders, trees } = this.#parts;
      if (cosigned !== "context")
        return await proveInTwoSteps(this.#parts, state, { index, record }, cosigned === "none");
      if (outsiders === undefined) throw noWitnessPolicy();
      const { size, root, note, policy } = await outsiders.cosignContext(contextId, index + 1, holder);
      const { log = 0, latest = 0 } = state.head ?? {};
      if (size > latest || !sameBytes(await trees.root({ log, size }), root)) throw historyReplaced(latest);
      const { hashes } = await trees.inclusion({ log, size }, index);
      return { evidence: formatEvidence({ record, index, hashes, checkpoint: note }), policy };
    });
  }

  consistency(
    log: LogName,
    firstSize: bigint,
    secondSize: bigint | undefined,
    known?: string,
  ): Promise<Consistency> {
    return this.#with(log, async (state) => {
      if (known !== undefined) await this.#parts.checkpoints.compare(state, known);
      const tree = treeAt(state, secondSize, "second_size");
      const first = { ...tree, size: sizeWithin(firstSize, tree.size, "first_size", olderCopy) };
      const { trees } = this.#parts;
      return {
        first: { size: first.size, root: await trees.root(first) },
        second: { size: tree.size, root: await trees.root(tree) },
        hashes: await trees.consistency(tree, first.size),
      };
    });
  }

  checkpoint(log: LogName): Promise<SignedCheckpoint> {
    return this.#with(log, async (state) => {
      if (log.kind === "node") await this.#parts.nodeLog.current();
      return await this.#parts.checkpoints.sign(state);
    });
  }

  contextEvidence(contextId: string): Promise<ContextEvidence> {
    return this.#with({ kind: "context", contextId }, () => this.#parts.nodeLog.prove(contextId));
  }

  async *verify(
    log: LogName,
    signal: AbortSignal | undefined,
    holder?: Holder,
  ): AsyncGenerator<VerifyStep, void> {
    const state = await this.#load(log);
    if (state.head === undefined && log.kind === "context") throw contextNotFound(log.contextId);
    using _ = state.pin();
    const { verification, reader } = this.#parts;
    await using steps = verification.verify(state.id, signal);
    for (;;) {
      const step = await reader.turns.run(holder, () => steps.next());
      if (step.done === true) return;
      yield step.value;
    }
  }

  async verifierKeys(log: LogName): Promise<{ readonly origin: string; readonly keys: readonly string[] }> {
    const origin = await this.#with(log, (state) => this.#parts.checkpoints.origin(state));
    return { origin, keys: await this.#parts.signer.verifierKeys(origin) };
  }

  tile(log: LogName, tile: { level: number; index: number; width: number }): Promise<Tile> {
    const { level, index, width } = tile;
    return this.#with(log, async (state) => {
      const tree = { size: await this.#signedSize(state), log: state.head?.log ?? 0 };
      checkSigned(Math.floor(tree.size / subtreeWidth ** level), index, width);
      const bytes = await this.#parts.trees.tile(tree, level, index, width);
      return { bytes: bytes.slice(0, hashBytes * width), isFull: width === subtreeWidth };
    });
  }

  entryBundle(log: LogName, { index, width }: { index: number; width: number }): Promise<Tile> {
    const { reader, hasher, clock } = this.#parts;
    return this.#with(log, async (state) => {
      checkSigned(await this.#signedSize(state), index, width);
      const bundle = new ByteWriter(64 * 1024);
      const first = index * subtreeWidth;
      const bounds = { entriesMax: limits.readPageEntries, bytesMax: limits.readPageBytes };
      for (let after = first; after < first + width;) {
        for (const entry of await reader.page(state, { after, through: first + width, ...bounds })) {
          const record = entryRecord(state.id, entry, hasher);
          bundle.u16(record.length).raw(record);
          after = entry.sequence;
        }
        await clock.yield();
      }
      return { bytes: bundle.copy(), isFull: width === subtreeWidth };
    });
  }

  async #record(state: ContextState, index: number): Promise<Uint8Array> {
    const range = { after: index, through: index + 1, entriesMax: 1, bytesMax: 1 };
    const [entry] = await this.#parts.reader.page(state, range);
    if (entry === undefined) throw contextNotFound(state.id);
    return entryRecord(state.id, entry, this.#parts.hasher);
  }

  async #signedSize(state: ContextState): Promise<number> {
    return (await this.#parts.checkpoints.signed(state))?.size ?? 0;
  }

  /** Runs `work`, once more for each time that a load has put another log in the place of the one it read, or entries were taken out. */
  async #with<T>(log: LogName, work: (state: ContextState) => Promise<T>): Promise<T> {
    const state = await this.#load(log);
    using _ = state.pin();
    try {
      for (;;) {
        const began = state.head?.log;
        const { cuts } = state;
        try {
          const result = await work(state);
          // What a shared store answers before and after it has lost entries does not fit together.
          if (state.cuts === cuts || !this.#parts.contexts.hasOtherWriters) return result;
        } catch (error) {
          if (state.head?.log === began && state.cuts === cuts) throw error;
        }
        await this.#parts.contexts.refresh(state);
      }
    } catch (error) {
      throw fromStoreError(error);
    }
  }

  async #load(log: LogName): Promise<ContextState> {
    if (log.kind === "context") checkContextId(log.contextId);
    return await this.#parts.contexts
      .load(log.kind === "node" ? nodeLogId : log.contextId)
      .catch(rethrowForClient);
  }
}

/** Returns the tree of a log at a size that it has, the newest if none is named. */
function treeAt(state: ContextState, size: bigint | undefined, field: string): TreeAt {
  const latest = state.head?.latest ?? 0;
  const log = state.head?.log ?? 0;
  return { log, size: size === undefined ? latest : sizeWithin(size, latest, field) };
}

/** Why a client may know a larger log than there is. */
const olderCopy =
  "; if this server signed a checkpoint of more, its data was restored from an older copy: show it with `converge-ledger verify --old`";

function sizeWithin(size: bigint, latest: number, field: string, hint = ""): number {
  if (size >= 0n && size <= BigInt(latest)) return Number(size);
  throw refused("SIZE_OUT_OF_RANGE", `${field} ${size} is above the log's size, ${latest}`, {
    field,
    value: size,
    limit: latest,
    sequence: latest,
    remedy: `use a size up to ${latest}${hint}`,
  });
}

function indexOf(sequence: bigint, { size }: TreeAt): number {
  if (sequence >= 1n && sequence <= BigInt(size)) return Number(sequence) - 1;
  throw refused("SEQUENCE_NOT_IN_TREE", `sequence ${sequence} is not in the tree of ${size} entries`, {
    field: "sequence",
    value: sequence,
    limit: size,
    sequence: Math.min(size, limits.sequenceMax),
    remedy:
      size === 0
        ? "the context has no entries on this server: check its id, and the address of the server"
        : `use a sequence from 1 to ${size}`,
  });
}

/** Returns the bytes that, after a 0x00, hash to a stored entry's leaf. Throws DATA_LOSS if they do not. */
function entryRecord(contextId: string, entry: StoredEntry, hasher: Hasher): Uint8Array {
  const leaf = new ByteWriter(512).u8(0);
  if (contextId === nodeLogId) leaf.raw(entry.wire);
  else {
    const decoded = decodeUnerased(entry);
    writeRecord(leaf, contextId, decoded, hasher.sha256(decoded.payload));
  }
  if (!sameBytes(hasher.sha256(leaf.view()), entry.contentHash)) throw entryDamaged(entry.sequence);
  return leaf.copy().subarray(1);
}

function checkSigned(elements: number, index: number, width: number): void {
  if (index * subtreeWidth + width <= elements) return;
  throw refused("TILE_NOT_SIGNED", `the signed log has ${elements} elements on this level`, {
    value: index * subtreeWidth + width,
    limit: elements,
  });
}
