/**
 * What the store and the Worker that writes for it say to each other.
 *
 * @module
 */

import type { CommitExtras, ErasureStep, StoreFailure } from "../ledger/store-port.ts";
import type { CatalogChange } from "./catalog/catalog-writer.ts";
import type { DataPaths } from "./data-directory.ts";
import type { DamagedPointer } from "./heap/pointers.ts";
import type { IndexWrite } from "./indexes/index-writer.ts";
import type { OpenLedgerOptions } from "./open-ledger.ts";
import type { SharedCommit } from "./shared-commit.ts";
import type { StoreOpenFailure } from "./sqlite-failure.ts";
import type { Descriptors } from "./wipe/page-file.ts";

/** What the writer is asked for, and answers with the number of its call. */
export type WriterTask =
  | {
      readonly kind: "open";
      readonly paths: DataPaths;
      readonly options: OpenLedgerOptions;
      readonly shared: SharedCommit;
    }
  | {
      readonly kind: "commit";
      /** Undefined if it is in the shared memory. */
      readonly packed: ArrayBuffer | undefined;
      readonly extras: CommitExtras;
      readonly nextLog: number;
    }
  | { readonly kind: "discard"; readonly log: number; readonly after: number }
  | { readonly kind: "erase"; readonly steps: readonly ErasureStep[] }
  | { readonly kind: "wipe"; readonly descriptors: Descriptors }
  | { readonly kind: "compact" }
  | { readonly kind: "write-index"; readonly write: IndexWrite }
  | { readonly kind: "change-catalog"; readonly change: CatalogChange }
  /** Ends the Worker's work: nothing may follow. */
  | { readonly kind: "close" };

export type WriterRequest =
  | (WriterTask & { readonly call: number })
  /** Has no reply. */
  | { readonly kind: "repair-pointers"; readonly pointer: DamagedPointer }
  /** Has no reply. */
  | { readonly kind: "wipe-ahead"; readonly descriptors: Descriptors };

export type WriterReply =
  /** The answer has the type that the method of `WriterClient` returns. */
  | { readonly kind: "done"; readonly call: number; readonly answer?: unknown }
  | {
      readonly kind: "open-failed";
      readonly call: number;
      readonly failure: StoreOpenFailure;
      readonly message: string;
    }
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
      readonly figures: string | undefined;
    }
  /** Why the disk takes no appends; undefined once it does again. */
  | { readonly kind: "shortage"; readonly shortage: string | undefined }
  /** A failure that no call is waiting for; undefined once it is over. */
  | { readonly kind: "problem"; readonly message: string | undefined };
