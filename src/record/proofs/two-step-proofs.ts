/**
 * Evidence that outsiders vouch for: an entry in its context, and that in a checkpoint of the log of logs which witnesses have
 * cosigned, and in the first one with a trusted time.
 *
 * @module
 */

import type { LedgerError } from "../../core/errors.ts";
import { refused } from "../../core/reasons.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import type { Holder } from "../../core/shared-pool.ts";
import type { ContextState } from "../ledger/context-state.ts";
import { nodeLogId, type StoredEntry } from "../ledger/store-port.ts";
import type { CosignedEvidence, SignedCheckpoint } from "./integrity.ts";
import { newestLeafOf, type NodeLog, type NodeLogParts } from "./node-log.ts";
import { checkpointIn } from "../../core/tlog/checkpoint.ts";
import { formatEvidence } from "../../core/tlog/evidence.ts";
import { formatPolicy, noWitnesses, type Policy } from "../../core/tlog/policy.ts";
import { parseHeadRecord } from "../../core/tlog/records.ts";
import { formatTwoSteps, type Stamp } from "../../core/tlog/two-steps.ts";
import { parseVerifierKey } from "../../core/tlog/verifier-key.ts";

/** A context's own checkpoint, under its hashed origin, with the cosignatures of the quorum. */
export interface CosignedContext extends SignedCheckpoint {
  /** The policy that it meets, with the keys of the log of logs. */
  readonly policy: string;
}

/** What witnesses and an authority for time have said of the log of logs. */
export interface Outsiders {
  readonly cosigning: {
    readonly policy: Policy;
    /** The newest checkpoint that meets the quorum. */
    readonly newest: string | undefined;
    /** Why the last round brought none. */
    readonly failure: string | undefined;
  };
  /** Returns a checkpoint of at least `size` entries. Rejects with LedgerError. */
  cosignContext(contextId: string, size: number, holder?: Holder): Promise<CosignedContext>;
  /** Returns the first stamp of a log for which `holds`, which then holds for all later ones. */
  firstStamp(origin: string, holds: (stamp: Stamp) => Promise<boolean>): Promise<Stamp | undefined>;
}

export interface TwoStepParts extends NodeLogParts {
  readonly nodeLog: NodeLog;
}

interface ProvenEntry {
  readonly index: number;
  readonly record: Uint8Array;
}

/** Rejects with LedgerError or StoreError. */
export async function proveInTwoSteps(
  parts: TwoStepParts,
  context: ContextState,
  { index, record }: ProvenEntry,
  unwitnessed: boolean,
): Promise<CosignedEvidence> {
  const { outsiders, checkpoints, contexts, nodeLog, trees, signer, hasher } = parts;
  if (outsiders === undefined && !unwitnessed)
    throw refused("WITNESSES_OFF", "this node has no witnesses and no authority for time");
  const { policy = noWitnesses, newest, failure } = (unwitnessed ? undefined : outsiders?.cosigning) ?? {};
  const generation = await checkpoints.generation(context);
  // The next round needs a leaf, which a context that has not grown since a restore does not have.
  const isLogged = (await nodeLog.logged(context.id, generation)) > index;
  const node = await (isLogged ? contexts.load(nodeLogId) : nodeLog.including(context.id));
  const log = node.head?.log ?? 0;
  const leafIn = async (note: string): Promise<StoredEntry | undefined> => {
    const { size, root } = checkpointIn(note);
    if (size > (node.head?.latest ?? 0) || !sameBytes(await trees.root({ log, size }), root))
      return undefined;
    const leaf = await newestLeafOf(parts.store, { log, key: context.id, through: size });
    const head = leaf && parseHeadRecord(leaf.wire);
    return head?.generation === generation && head.size > index ? leaf : undefined;
  };

  const checkpoint =
    policy.quorum === "none" && policy.witnesses.length === 0 ? (await checkpoints.sign(node)).note : newest;
  const newestLeaf = checkpoint === undefined ? undefined : await leafIn(checkpoint);
  if (checkpoint === undefined || newestLeaf === undefined) {
    const what = `no cosigned checkpoint covers entry ${index + 1}`;
    if (failure === undefined) throw refused("NOT_COSIGNED_YET", `${what} yet`);
    const remedy = "see /readyz of the server; while it still signs, --unwitnessed does without witnesses";
    throw refused("QUORUM_NOT_MET", `${what}: ${failure}`, { remedy });
  }
  const { origin, size } = checkpointIn(checkpoint);
  const first = await outsiders?.firstStamp(
    origin,
    async (stamp) => (await leafIn(stamp.checkpoint)) !== undefined,
  );
  // Another server on the same database may have stamped more than this one has had cosigned.
  const stamp = first && checkpointIn(first.checkpoint).size <= size ? first : undefined;
  const leaf = (stamp && (await leafIn(stamp.checkpoint))) ?? newestLeaf;
  const pathTo = async (note: string): Promise<readonly Uint8Array[]> =>
    (await trees.inclusion({ log, size: checkpointIn(note).size }, leaf.sequence - 1)).hashes;
  const tree = { log: context.head?.log ?? 0, size: parseHeadRecord(leaf.wire).size };
  const extra = formatTwoSteps({
    headRecord: leaf.wire,
    entryRecord: record,
    hashes: (await trees.inclusion(tree, index)).hashes,
    stamp: stamp && { ...stamp, hashes: await pathTo(stamp.checkpoint) },
  });
  const logs = (await signer.verifierKeys(origin)).map((key) => parseVerifierKey(key, hasher));
  return {
    evidence: formatEvidence({
      record: extra,
      index: leaf.sequence - 1,
      hashes: await pathTo(checkpoint),
      checkpoint,
    }),
    policy: formatPolicy({ ...policy, logs }, hasher),
  };
}

export function noWitnessPolicy(): LedgerError {
  return refused("WITNESSES_OFF", "this node has no quorum of witnesses that could cosign a context", {
    remedy: "start the server with a --witness-policy that has a quorum",
  });
}
