import type { Epoch } from "../../../src/cluster/rules/epoch.ts";
import type { ForkRecord, Replica, RosterMember } from "../../../src/cluster/store/tables.ts";
import type { Head, Store } from "../../../src/record/ledger/store-port.ts";
import { commit, type Truncation } from "./cluster-commit.ts";
import { sampleHead } from "../../store/sample-rows.ts";

/** Returns an epoch of the node that is told by `node`. */
export function sampleEpoch(counter: number, node = 1): Epoch {
  return { counter, nodeId: sampleMember(node).nodeId };
}

/** Returns a replica with two holders of which the first has written `committed` entries. */
export function sampleReplica(contextId: string, committed: number, parts: Partial<Replica> = {}): Replica {
  return {
    contextId,
    holders: [sampleMember(1).nodeId, sampleMember(2).nodeId],
    promised: sampleEpoch(3, 2),
    accepted: sampleEpoch(1),
    committed,
    leaving: false,
    digestItem: undefined,
    ...parts,
  };
}

/** Returns the record of a fork of which one entry lost its place. */
export function sampleFork(contextId: string, after: number, parts: Partial<ForkRecord> = {}): ForkRecord {
  return {
    contextId,
    after,
    count: 1,
    hashes: new Uint8Array(32).fill(after),
    winner: sampleEpoch(2, 2),
    loser: sampleEpoch(1),
    foundAtNs: 1_700_000_000_000_000_000n + BigInt(after),
    ...parts,
  };
}

/** Returns the truncation of a context to `latest` entries. */
export function sampleTruncation(contextId: string, from: Head, latest: number, archive: number): Truncation {
  return {
    contextId,
    from,
    to: latest === 0 ? undefined : sampleHead(from.log, latest),
    archive,
    accepted: sampleEpoch(7),
    archivedAtNs: 1_700_000_000_000_000_000n + BigInt(archive),
  };
}

/** Truncates a context and returns the archive's log. Throws unless it was committed. */
export async function truncate(store: Store, contextId: string, from: Head, latest: number): Promise<number> {
  const archive = store.newLog();
  const truncations = [sampleTruncation(contextId, from, latest, archive)];
  const outcome = await commit(store, { truncations });
  if (outcome.kind !== "committed") throw new Error(`commit: ${outcome.kind}`);
  return archive;
}

/** Returns a member that is told by its number. */
export function sampleMember(number: number, parts: Partial<RosterMember> = {}): RosterMember {
  return {
    nodeId: number.toString(16).padStart(32, "0"),
    name: `node-${number}`,
    gossipAddress: `127.0.0.${number % 256}:7946`,
    rpcAddress: `127.0.0.${number % 256}:50051`,
    keepsAlone: number % 2 === 0,
    firstSeenMs: 1_700_000_000_000 + number,
    lastAliveMs: 1_700_000_100_000 + number,
    ...parts,
  };
}
