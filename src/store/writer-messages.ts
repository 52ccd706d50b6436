/**
 * What the store and the Worker that writes for it say to each other.
 *
 * @module
 */

import type {
  CommitExtras,
  CommitOutcome,
  Compacted,
  ErasureStep,
  StoreFailure,
} from "../ledger/store-port.ts";
import type { DataPaths } from "./data-directory.ts";
import type { DamagedPointer } from "./heap/pointers.ts";
import type { IndexWrite } from "./indexes/index-writer.ts";
import type { OpenLedgerOptions } from "./open-ledger.ts";
import type { SharedCommit } from "./shared-commit.ts";
import type { StoreOpenFailure } from "./sqlite-failure.ts";
import type { Descriptors } from "./wipe/page-file.ts";

export type WriterRequest =
  | {
      readonly kind: "open";
      readonly paths: DataPaths;
      readonly options: OpenLedgerOptions;
      readonly shared: SharedCommit;
    }
  | {
      readonly kind: "commit";
      readonly call: number;
      /** Undefined if it is in the shared memory. */
      readonly packed: ArrayBuffer | undefined;
      readonly extras: CommitExtras;
      readonly nextLog: number;
    }
  | { readonly kind: "discard"; readonly call: number; readonly log: number; readonly after: number }
  | { readonly kind: "erase"; readonly call: number; readonly steps: readonly ErasureStep[] }
  | { readonly kind: "wipe"; readonly call: number; readonly descriptors: Descriptors }
  | { readonly kind: "compact"; readonly call: number }
  | { readonly kind: "write-index"; readonly call: number; readonly write: IndexWrite }
  /** Has no reply. */
  | { readonly kind: "repair-pointers"; readonly pointer: DamagedPointer }
  /** Ends the Worker's work: nothing may follow. */
  | { readonly kind: "close" };

export type WriterReply =
  | { readonly kind: "opened"; readonly nextLog: number }
  | { readonly kind: "open-failed"; readonly failure: StoreOpenFailure; readonly message: string }
  | { readonly kind: "committed"; readonly call: number; readonly outcome: CommitOutcome }
  | { readonly kind: "discarded"; readonly call: number; readonly more: boolean }
  | { readonly kind: "index-written"; readonly call: number; readonly answer: boolean }
  | { readonly kind: "done"; readonly call: number }
  | { readonly kind: "compacted"; readonly call: number; readonly sizes: Compacted }
  | {
      readonly kind: "failed";
      readonly call: number;
      readonly failure: StoreFailure;
      readonly message: string;
    }
  | {
      readonly kind: "no-room";
      readonly call: number;
      readonly action: string;
      readonly fittingBytes: number;
      readonly shortage: string;
    }
  /** Why the disk takes no appends; undefined once it does again. */
  | { readonly kind: "shortage"; readonly shortage: string | undefined }
  /** A failure that no call is waiting for; undefined once it is over. */
  | { readonly kind: "problem"; readonly message: string | undefined }
  | { readonly kind: "closed" };
