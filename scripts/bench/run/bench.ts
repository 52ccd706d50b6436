import { mkdtemp, rm } from "node:fs/promises";
import { join } from "node:path";
import type { Line } from "../line.ts";
import type { CatalogOptions } from "../rows/catalog/options.ts";
import type { LiveOptions } from "../rows/live/options.ts";

/** What every row of the benchmark is given. */
export interface Bench {
  readonly scratch: string;
  /** The command that starts our server, without arguments. */
  readonly server: readonly string[];
  /** The executable of an earlier release. */
  readonly olderServer?: string | undefined;
  /** The built load generator. A row that uses it must need gcc. */
  readonly load: string;
  /** How often a pair of measurements is repeated. */
  readonly rounds: number;
  /** How long one measurement takes. */
  readonly seconds: number;
  /** How often a process is killed or stopped for one figure. */
  readonly failovers: number;
  /** Entries that a node that joins a cluster has to fetch. */
  readonly clusterEntries: number;
  /** The numbers of contexts at which a node is replaced, ascending. */
  readonly clusterContexts: readonly number[];
  /** Contexts of the large ledger in PostgreSQL. */
  readonly postgresContexts: number;
  /** Contexts of the load of agents. The large ledgers have 100 entries for each, or 10 times as many contexts. */
  readonly agentContexts: number;
  /** Length of one turn of the load of agents. */
  readonly agentSeconds: number;
  /** A file of recorded messages, one a line, to store in place of generated ones. */
  readonly messagesFile: string | undefined;
  readonly catalog: CatalogOptions;
  readonly live: LiveOptions;
  log(text: string): void;
}

/** One or more lines of the table, measured together. */
export interface Row {
  readonly name: string;
  /** A name that selects this row together with others. */
  readonly group?: string;
  /** Programs that must be installed. */
  readonly needs: readonly string[];
  /** True if it takes so long that it runs only when it is named. */
  readonly onRequest?: boolean;
  run(bench: Bench): Promise<readonly Line[]>;
}

/** A new directory under the scratch directory, removed with the scope that asked for it. */
export async function scratchDirectory(
  { scratch }: Bench,
  name: string,
): Promise<AsyncDisposable & { path: string }> {
  const path = await mkdtemp(join(scratch, `${name}-`));
  return { path, [Symbol.asyncDispose]: async () => await rm(path, { recursive: true, force: true }) };
}

let files = 0;

/** Writes bytes to a file of the scratch directory and returns its path. */
export async function scratchFile({ scratch }: Bench, bytes: Uint8Array | string): Promise<string> {
  const path = join(scratch, `file-${++files}`);
  await Bun.write(path, bytes);
  return path;
}
