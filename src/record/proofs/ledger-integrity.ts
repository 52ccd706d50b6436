import { refused } from "../../core/reasons.ts";
import { ByteWriter } from "../../core/byte-writer.ts";
import { writeRecord } from "../../core/entry.ts";
import { hashBytes, type Hasher } from "../../core/hasher.ts";
import { limits } from "../../core/limits.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import { checkContextId } from "../../core/validate.ts";
import type { ContextState } from "../ledger/context-state.ts";
import { decodeUnerased, entryDamaged } from "../ledger/data-loss.ts";
import { fromStoreError, historyReplaced, rethrowForClient } from "../ledger/store-failure.ts";
import { nodeLogId, type StoredEntry } from "../ledger/store-port.ts";
import { contextNotFound } from "./checkpoints.ts";
import { subtreeWidth } from "./completed-subtrees.ts";
import type { Integrity, LogName } from "./integrity.ts";
import { SeedTrees } from "./seed-trees.ts";
import { formatEvidence } from "../../core/tlog/evidence.ts";
import { extractSealText } from "../../core/tlog/extract-seal.ts";
import type { TreeAt } from "./trees.ts";
import { noWitnessPolicy, proveInTwoSteps, type TwoStepParts } from "./two-step-proofs.ts";

/** Returns {@link Integrity} over the parts of a ledger. */
export function ledgerIntegrity(parts: TwoStepParts): Integrity {
  const { contexts, trees, checkpoints, nodeLog, outsiders, signer, verification, reader, hasher, clock } =
    parts;
  const seedTrees = new SeedTrees(parts);
  return {
    treeHead: (log, size, profile, holder) =>
      withLog(log, async (state) => {
        const tree = treeAt(state, size, "tree_size");
        const root = await (profile === "seed" ? seedTrees.root(state, tree.size, holder) : trees.root(tree));
        return { size: tree.size, root };
      }),

    inclusion: (contextId, sequence, size, profile, holder) =>
      withLog({ kind: "context", contextId }, async (state) => {
        const tree = treeAt(state, size, "tree_size");
        const index = indexOf(sequence, tree);
        if (profile === "seed") return await seedTrees.inclusion(state, index, tree.size, holder);
        return await trees.proof(tree, index);
      }),

    evidence: (contextId, sequence) =>
      withLog({ kind: "context", contextId }, async (state) => {
        const index = indexOf(sequence, treeAt(state, undefined, "tree_size"));
        const checkpoint = await checkpoints.sign(state);
        const inclusion = await trees.proof({ log: state.head?.log ?? 0, size: checkpoint.size }, index);
        return { inclusion, record: await recordAt(state, index), checkpoint };
      }),

    cosignedEvidence: (contextId, sequence, cosigned, holder) =>
      withLog({ kind: "context", contextId }, async (state) => {
        const index = indexOf(sequence, treeAt(state, undefined, "tree_size"));
        const record = await recordAt(state, index);
        if (cosigned !== "context")
          return await proveInTwoSteps(parts, state, { index, record }, cosigned === "none");
        if (outsiders === undefined) throw noWitnessPolicy();
        const { size, root, note, policy } = await outsiders.cosignContext(contextId, index + 1, holder);
        const { log = 0, latest = 0 } = state.head ?? {};
        if (size > latest || !sameBytes(await trees.root({ log, size }), root)) throw historyReplaced(latest);
        const { hashes } = await trees.inclusion({ log, size }, index);
        return { evidence: formatEvidence({ record, index, hashes, checkpoint: note }), policy };
      }),

    consistency: (log, firstSize, secondSize, known) =>
      withLog(log, async (state) => {
        if (known !== undefined) await checkpoints.compare(state, known);
        const tree = treeAt(state, secondSize, "second_size");
        const first = { ...tree, size: sizeWithin(firstSize, tree.size, "first_size", olderCopy) };
        return {
          first: { size: first.size, root: await trees.root(first) },
          second: { size: tree.size, root: await trees.root(tree) },
          hashes: await trees.consistency(tree, first.size),
        };
      }),

    checkpoint: (log) =>
      withLog(log, async (state) => {
        if (log.kind === "node") await nodeLog.current();
        return await checkpoints.sign(state);
      }),

    contextEvidence: (contextId) => withLog({ kind: "context", contextId }, () => nodeLog.prove(contextId)),

    async sealExtract(reading) {
      const origin = await withLog({ kind: "node" }, (state) => checkpoints.origin(state));
      const note = await signer.sign(origin, extractSealText(reading, hasher));
      return { note, keys: await signer.verifierKeys(origin) };
    },

    async *verify(log, signal, holder) {
      const state = await load(log);
      if (state.head === undefined && log.kind === "context") throw contextNotFound(log.contextId);
      using _ = state.pin();
      await using steps = verification.verify(state.id, signal);
      for (;;) {
        const step = await reader.turns.run(holder, () => steps.next());
        if (step.done === true) return;
        yield step.value;
      }
    },

    async verifierKeys(log) {
      const origin = await withLog(log, (state) => checkpoints.origin(state));
      return { origin, keys: await signer.verifierKeys(origin) };
    },

    tile: (log, { level, index, width }) =>
      withLog(log, async (state) => {
        const tree = { size: await signedSize(state), log: state.head?.log ?? 0 };
        checkSigned(Math.floor(tree.size / subtreeWidth ** level), index, width);
        const bytes = await trees.tile(tree, level, index, width);
        return { bytes: bytes.slice(0, hashBytes * width), isFull: width === subtreeWidth };
      }),

    entryBundle: (log, { index, width }) =>
      withLog(log, async (state) => {
        checkSigned(await signedSize(state), index, width);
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
      }),
  };

  async function recordAt(state: ContextState, index: number): Promise<Uint8Array> {
    const [entry] = await reader.page(state, {
      after: index,
      through: index + 1,
      entriesMax: 1,
      bytesMax: 1,
    });
    if (entry === undefined) throw contextNotFound(state.id);
    return entryRecord(state.id, entry, hasher);
  }

  async function signedSize(state: ContextState): Promise<number> {
    return (await checkpoints.signed(state))?.size ?? 0;
  }

  /** Runs `work`, once more for each time that a load has put another log in the place of the one it read, or entries were taken out. */
  async function withLog<T>(log: LogName, work: (state: ContextState) => Promise<T>): Promise<T> {
    const state = await load(log);
    using _ = state.pin();
    try {
      for (;;) {
        const began = state.head?.log;
        const { cuts } = state;
        try {
          const result = await work(state);
          // What a shared store answers before and after it has lost entries does not fit together.
          if (state.cuts === cuts || !contexts.hasOtherWriters) return result;
        } catch (error) {
          if (state.head?.log === began && state.cuts === cuts) throw error;
        }
        await contexts.refresh(state);
      }
    } catch (error) {
      throw fromStoreError(error);
    }
  }

  async function load(log: LogName): Promise<ContextState> {
    if (log.kind === "context") checkContextId(log.contextId);
    return await contexts.load(log.kind === "node" ? nodeLogId : log.contextId).catch(rethrowForClient);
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
  if (!sameBytes(hasher.sha256Many([leaf.view()]), entry.contentHash)) throw entryDamaged(entry.sequence);
  return leaf.copy().subarray(1);
}

function checkSigned(elements: number, index: number, width: number): void {
  if (index * subtreeWidth + width <= elements) return;
  throw refused("TILE_NOT_SIGNED", `the signed log has ${elements} elements on this level`, {
    value: index * subtreeWidth + width,
    limit: elements,
  });
}
