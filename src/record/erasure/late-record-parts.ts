import type { LedgerApi } from "../ledger/ledger-api.ts";
import type { NameSource } from "../own-contexts/name-source.ts";
import type { Erasures } from "./erasures.ts";

export interface TracedResponses {
  /** That of a trace. */
  readonly contextId: string;
  readonly responseIds?: readonly string[];
}

/** The parts with which a receiver keeps out records that arrive after an erasure. */
export interface LateRecordParts {
  /** Unguarded, because the token of an exporter may only append. */
  readonly ledger: Pick<LedgerApi, "get" | "list" | "append" | "appendBatch" | "rollbacks">;
  readonly erasures: Pick<Erasures, "erase">;
  readonly attributeNames?: NameSource | undefined;
  /** Is called before a request stores anything. It disposes of the result at its end, after `onInterrupted`. */
  readonly onDelivery?: () => Disposable;
  /** Takes the traces of a request that may have stored them without listing them. */
  readonly onInterrupted?: (traceIds: readonly string[]) => void;
  /** Takes a service or conversation, one of whose listed traces has grown. Its own context has not changed. */
  readonly onContinued?: ((contextId: string) => void) | undefined;
  /** Finds the stored evaluations that name one of the responses. */
  readonly evaluationsOf?: (
    traces: readonly TracedResponses[],
    signal: AbortSignal,
  ) => Promise<readonly { contextId: string; sequence: bigint; responseId: string }[]>;
}
