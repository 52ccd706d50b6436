import { splitValue } from "../../../src/client/split-value.ts";
import type { Ledger } from "../../../src/record/ledger/ledger.ts";
import { noPrices } from "../../../src/readers/prices/pricer.ts";
import { ScanPool } from "../../../src/answers/scan/scan-pool.ts";
import type { ScanCall } from "../../../src/answers/scan/scan.ts";
import type { ScannedLedger } from "../../../src/answers/scan/selection-reader.ts";
import type { Selection } from "../../../src/indexes/search/selection.ts";
import { append, type input, type LedgerWorld } from "../../support/ledger-world.ts";

export function selection(parts: Partial<Selection> = {}): Selection {
  const all = { id: "", isPrefix: true };
  return {
    contexts: all,
    text: "",
    filters: [],
    sinceNs: undefined,
    untilNs: undefined,
    timeField: "",
    ...parts,
  };
}

export function callOf(world: LedgerWorld, parts: Partial<ScanCall> = {}): ScanCall {
  const { signal } = new AbortController();
  return {
    pool: new ScanPool(world.clock),
    ledger: world.ledger,
    prices: noPrices,
    holder: undefined,
    signal,
    ...parts,
  };
}

/** Appends an entry at a time, or directly after the context's newest if that is later. */
export async function appendAt(
  { ledger, clock }: Pick<LedgerWorld, "ledger" | "clock">,
  time: bigint | string,
  contextId: string,
  parts: Parameters<typeof input>[0] = {},
): Promise<void> {
  clock.wallNs = typeof time === "string" ? BigInt(Date.parse(time)) * 1_000_000n : time;
  await append(ledger, contextId, parts);
}

export async function appendSplit(
  ledger: Ledger,
  contextId: string,
  key: string,
  value: object,
  metadata: Record<string, string> = {},
): Promise<void> {
  for await (const part of splitValue({ key, payload: value, metadata }))
    await append(ledger, contextId, {
      key: part.key,
      payload: part.payload,
      metadata: Object.entries(part.metadata),
    });
}

/** Returns a ledger whose lists say that node n-2 did not answer. */
export function withSilentNode(ledger: Ledger): ScannedLedger {
  return {
    get: (request) => ledger.get(request),
    describe: (contextId) => ledger.describe(contextId),
    list: async (range) => ({ ...(await ledger.list(range)), unanswered: ["n-2"] }),
    listRecent: async (range) => ({ ...(await ledger.listRecent(range)), unanswered: ["n-2"] }),
  };
}

/** Makes the entry with a payload unreadable. */
export function damage({ store }: Pick<LedgerWorld, "store">, payload: string): void {
  store.editPage = (page) =>
    page.map((row) =>
      Buffer.from(row.wire).includes(payload) ? { ...row, wire: Uint8Array.of(0x0a, 0x7f) } : row,
    );
}
