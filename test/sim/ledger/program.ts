import { ClusterLedger } from "../../../src/cluster/forwarding/cluster-ledger.ts";
import { clusterTiming } from "../../../src/cluster/forwarding/cluster-parts.ts";
import * as codec from "../../../src/cluster/peers/codec.ts";
import { peerProtocol } from "../../../src/cluster/peers/hello.ts";
import { cancelled, deadlineExceeded, unknownCall, unreachable } from "../../../src/cluster/peers/peers.ts";
import { SilenceDetector } from "../../../src/cluster/peers/silence-detector.ts";
import { GossipView } from "../../../src/cluster/replication/gossip-view.ts";
import { copiesLeft, SoleCopies } from "../../../src/cluster/replication/placed-copies.ts";
import { Replication } from "../../../src/cluster/replication/replication.ts";
import { SharedLedger } from "../../../src/cluster/shared-ledger.ts";
import { ClusterWriter } from "../../../src/cluster/store/tables.ts";
import type { LedgerError } from "../../../src/core/errors.ts";
import { StoreError } from "../../../src/record/ledger/store-port.ts";
import { storeOn } from "../../support/memory-store.ts";

/** The code of this checkout. */
export const currentProgram = {
  ...codec,
  ...{ peerProtocol, cancelled, deadlineExceeded, unknownCall, unreachable },
  ...{ ClusterLedger, clusterTiming, GossipView, copiesLeft, SoleCopies, Replication, SharedLedger },
  ...{ ClusterWriter, SilenceDetector, StoreError, storeOn },
};

/** The code that one simulated process runs. It recognises only errors of its own classes, so it makes those too. */
export type Program = typeof currentProgram;

/** Like `instanceof`, for the errors of any program. */
export function isLedgerError(error: unknown): error is LedgerError {
  return error instanceof Error && error.name === "LedgerError";
}
