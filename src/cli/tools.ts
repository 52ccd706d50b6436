import type { Access } from "../record/backup/backup-tools.ts";
import type { Resolved, ServerConfig } from "../system/config.ts";
import type { CopyRequest, CopyResult } from "../record/copy/copy-ledger.ts";
import type { Hasher } from "../core/hasher.ts";
import type { DemoOptions } from "../server/demo/demo.ts";
import type { LocalMemory } from "../api/mcp/local-memory.ts";
import type { ChangedKeys, DataStep, KeyChange, LogKeys } from "../record/proofs/integrity.ts";

/** What commands use of the rest of the program; the entry file hands it in. */
export interface Tools {
  /** Runs a server until it is told to stop, and returns the exit code. */
  serve(settings: Resolved<"server">): Promise<number>;
  /** Serves a temporary ledger with made-up data until it is told to stop. Throws an Error that says why it cannot. */
  demo(options: DemoOptions): Promise<void>;
  loadHasher(): Promise<Hasher>;
  /** Returns the ledger in `~/.converge-ledger`, whose server this process runs if no other does. */
  localMemory(): Promise<LocalMemory>;
  /**
   * Hashes everything in the data directory of a stopped node anew, and writes nothing there. `result` comes last.
   * Throws an Error that says why if the directory cannot be read or is in use.
   */
  verifyData(directory: string): AsyncIterable<DataStep>;
  /** Does the same with a PostgreSQL database, whose servers may run. */
  verifyDatabase(url: string, passwordFile: string | undefined): AsyncIterable<DataStep>;
  /** Returns what it takes to open a data directory or a database without a server. */
  storeAccess(passwordFile: string | undefined): Access;
  /** Copies a whole ledger and verifies the copy. Throws an Error that says why it cannot. */
  copy(request: CopyRequest): Promise<CopyResult>;
  /**
   * Makes, rotates or retires the keys of a data directory, also beside a server that runs on it; or lets its next server sign
   * in a new generation, because it was restored from a copy.
   */
  changeKeys(config: ServerConfig, change: KeyChange): Promise<ChangedKeys>;
  /** Returns the origin of a context's log, or of the log of logs, and its verifier keys as a server with this configuration has them. */
  storedKeys(config: ServerConfig, contextId: string | undefined): Promise<LogKeys>;
  /** Makes a token that no ledger knows yet. */
  newToken(): Promise<{ readonly id: string; readonly text: string }>;
}
