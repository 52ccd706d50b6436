/**
 * The parts of a ledger that prove, put together.
 *
 * @module
 */

import type { LedgerCore } from "../ledger/ledger-core.ts";
import type { Reader } from "../ledger/reader.ts";
import type { OtherWriters } from "../ledger/store-port.ts";
import { Checkpoints } from "./checkpoints.ts";
import { EntryProofs } from "./context-tree.ts";
import type { CheckpointSigner, Integrity } from "./integrity.ts";
import { ledgerIntegrity } from "./ledger-integrity.ts";
import { NodeLog } from "./node-log.ts";
import { Trees } from "./trees.ts";
import type { Outsiders } from "./two-step-proofs.ts";
import type { Verification } from "../damage/verification.ts";

export interface ProofsParts extends Pick<
  LedgerCore,
  "store" | "contexts" | "committer" | "clock" | "hasher"
> {
  readonly verification: Verification;
  readonly others?: Pick<OtherWriters, "beginReading"> | undefined;
  readonly reader: Reader;
  readonly signer: CheckpointSigner;
  readonly outsiders?: Outsiders | undefined;
}

export interface Proofs {
  readonly trees: Trees;
  readonly entryProofs: EntryProofs;
  readonly checkpoints: Checkpoints;
  readonly nodeLog: NodeLog;
  readonly integrity: Integrity;
}

export function createProofs(parts: ProofsParts): Proofs {
  const { store, committer, clock, hasher } = parts;
  const trees = new Trees({
    store,
    hasher,
    turn: () => clock.yield(),
    found(subtrees) {
      // If the write of computed roots fails, they are computed again.
      committer.write({ extras: { subtrees } }).catch(() => {});
    },
    forgotten: (log) => committer.recentLeaves.forget(log),
  });
  const checkpoints = new Checkpoints({ ...parts, trees });
  const nodeLog = new NodeLog({ ...parts, trees, checkpoints });
  const integrity = ledgerIntegrity({ ...parts, trees, checkpoints, nodeLog });
  const entryProofs = new EntryProofs(trees, hasher);
  return { trees, entryProofs, checkpoints, nodeLog, integrity };
}
