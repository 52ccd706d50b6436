import type { Hasher } from "../core/hasher.js";
import type { Entry } from "../gen/converge/context/v1/context_pb.js";
import type { CheckpointFollower } from "./checkpoint-follower.js";
import type { LedgerClient } from "./ledger-client.js";
export interface ProvenErasuresParts {
    readonly client: LedgerClient;
    readonly contextId: string;
    readonly follower: CheckpointFollower;
    readonly hasher: Hasher;
    readonly signal: AbortSignal | undefined;
}
/** An erased entry cannot be hashed. So that a server cannot withhold one that way, it must show the signed record of the erasure. */
export declare class ProvenErasures {
    #private;
    constructor(parts: ProvenErasuresParts);
    /** Takes entries in order. Throws VerificationError for one that is erased without a record, or ConnectError. */
    check({ sequence, erased, id, key, payload, metadata }: Entry): Promise<void>;
}
