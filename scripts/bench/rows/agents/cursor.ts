import { createLedgerClient, type LedgerClient } from "../../../../src/client/ledger-client.ts";
import type { Line } from "../../line.ts";
import type { Ledger } from "../../peers/ledger.ts";
import { contextPrefix } from "./templates.ts";

const watchTimeoutMs = 300_000;

interface CaughtUp {
  readonly entries: number;
  readonly cursor: string;
  readonly ms: number;
}

/** Follows contexts of one entry each from the beginning, then resumes after one more append. A failed watch misses the bar. */
export async function cursorLines({ url }: Ledger, contexts: number): Promise<readonly Line[]> {
  const client = createLedgerClient({ url });
  const cursorLine = (bytes: number, note: string): Line => {
    const ours = { value: bytes, unit: "B" } as const;
    const what = `cursor of watchAll at ${contexts.toLocaleString("en")} contexts`;
    return { what, ours, bar: { score: ours, better: "less", atLeast: 256 }, note };
  };
  try {
    const all = await catchUp(client, {}, contexts);
    await client.append(`${contextPrefix}new`, "user", "Go on.");
    const resumed = await catchUp(client, { after: all.cursor }, 1);
    const rate = Math.round((1000 * all.entries) / all.ms).toLocaleString("en");
    return [
      cursorLine(Buffer.byteLength(all.cursor), `read ${rate} entries a second`),
      { what: "resuming from it, with one new entry", ours: { value: resumed.ms, unit: "ms" } },
    ];
  } catch (error) {
    return [cursorLine(Number.NaN, String(error))];
  }
}

/** Throws unless exactly `expected` entries arrive before the watch has caught up. */
async function catchUp(
  client: LedgerClient,
  from: { readonly after?: string },
  expected: number,
): Promise<CaughtUp> {
  const beganMs = performance.now();
  const signal = AbortSignal.timeout(watchTimeoutMs);
  let entries = 0;
  for await (const item of client.watchAll({ ...from, prefix: contextPrefix, signal })) {
    if (item.kind === "entry") entries++;
    if (item.kind !== "caught-up") continue;
    if (entries !== expected) break;
    return { entries, cursor: item.cursor, ms: performance.now() - beganMs };
  }
  throw new Error(`the watch delivered ${entries} entries, not ${expected}`);
}
