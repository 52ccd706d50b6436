import type { LedgerApi } from "../ledger/ledger-api.ts";
import type { NameSource } from "../own-contexts/name-source.ts";
import type { Erasures } from "./erasures.ts";

/** The parts with which a receiver keeps out records that arrive after an erasure. */
export interface LateRecordParts {
  /** Unguarded, because the token of an exporter may only append. */
  readonly ledger: Pick<LedgerApi, "get" | "list" | "append" | "appendBatch" | "rollbacks">;
  readonly erasures: Pick<Erasures, "erase">;
  readonly attributeNames?: NameSource | undefined;
}
