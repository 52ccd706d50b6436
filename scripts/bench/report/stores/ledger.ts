import { createLedgerClient } from "../../../../src/client/ledger-client.ts";
import { waitForCatalog } from "../../measure/catalog-lag.ts";
import { ledgerFileBytes } from "../../measure/ledger-file-bytes.ts";
import { indexPageBytes, waitForIndex } from "../../measure/search-index.ts";
import { startDefaultLedger } from "../../peers/ledger.ts";
import { storedEntries, updateLogOfLogs } from "../../rows/agents/ledger-state.ts";
import { manyCallers } from "../../rows/agents/load.ts";
import { appendTemplates, contextId, readTemplates, type Templates } from "../../rows/agents/templates.ts";
import type { Bench } from "../../run/bench.ts";
import { runChild } from "../../run/child.ts";
import { envelope } from "../../run/protocol.ts";
import { newestBody, paths } from "../../run/requests.ts";
import { loads } from "../data.ts";
import { type AppendTarget, liveContext, type LiveWriter, type Store } from "./store.ts";

export interface LedgerStoreOptions {
  /** Turns the search index off, and does not wait for the catalog. */
  readonly skipsIndexes?: boolean;
}

/** Starts the ledger with its default settings. `directory` keeps its entries afterwards. */
export async function startLedgerStore(
  bench: Bench,
  directory: string,
  { skipsIndexes = false }: LedgerStoreOptions = {},
): Promise<Store> {
  const ledger = await startDefaultLedger(bench, directory, skipsIndexes ? ["--index", "none"] : []);
  const reads = (limit: number, key: string): Promise<Templates> =>
    readTemplates(
      bench,
      { transport: "grpc", method: paths.get },
      envelope(newestBody(contextId, limit, key)),
    );
  const catchUp = async (): Promise<void> => {
    if (skipsIndexes) return;
    await waitForIndex(ledger);
    await waitForCatalog(ledger);
  };
  return {
    ...ledgerTarget(bench, ledger.url, ledger.ports.grpc),
    pid: ledger.pid,
    settings: "Default settings, with the search index. Unary `Append` and `Get` over gRPC.",
    settle: async () => {
      await updateLogOfLogs(ledger);
      await catchUp();
    },
    catchUp,
    diskBytes: () => Promise.resolve(ledgerFileBytes(directory) - indexPageBytes(directory)),
    newestReads: () => reads(loads.newestEntries, ""),
    keyReads: () => reads(loads.newestOfKey, loads.readKey),
    restartedCopy: async () => {
      await runChild(["cp", "-a", directory, `${directory}-copy`]);
      return await startLedgerStore(bench, `${directory}-copy`, { skipsIndexes });
    },
    follow: (onEntry) => follow(ledger.url, onEntry),
    [Symbol.asyncDispose]: async () => await ledger[Symbol.asyncDispose](),
  };
}

export function ledgerTarget(bench: Bench, url: string, grpcPort: number): AppendTarget {
  return {
    port: grpcPort,
    concurrencies: [manyCallers],
    appends: (messages) => appendTemplates(bench, messages),
    storedEntries: () => storedEntries(url),
  };
}

async function follow(url: string, onEntry: () => void): Promise<LiveWriter> {
  const client = createLedgerClient({ url });
  const stop = new AbortController();
  const items = client.watch(liveContext, { after: "now", signal: stop.signal });
  // The first item says that the watch has caught up.
  await items.next();
  const following = (async () => {
    for await (const { kind } of items) if (kind === "entry") onEntry();
  })().catch((error: unknown) => {
    if (!stop.signal.aborted) console.error(error);
  });
  return {
    append: (payload) => client.append(liveContext, "message", payload),
    [Symbol.asyncDispose]: async () => {
      stop.abort();
      await following;
    },
  };
}
