import { randomBytes } from "node:crypto";
import { createLedgerClient } from "../../../src/client/ledger-client.ts";
import type { Line } from "../line.ts";
import { ledgerFileBytes } from "../measure/ledger-file-bytes.ts";
import { type Ledger, startLedger } from "../peers/ledger.ts";
import { type Bench, type Row, scratchDirectory } from "../run/bench.ts";

const entries = 100_000;
const batch = 1000;
const payloadBytes = 256;

/** What an entry takes of the ledger file. */
export const disk: Row = {
  name: "disk",
  needs: [],
  run: async (bench): Promise<readonly Line[]> => [
    await measure(bench, "without an idempotency key", (ledger) => ledger.fill("c", entries, payloadBytes)),
    await measure(bench, "with the key that the client draws", async ({ url }) => {
      const client = createLedgerClient({ url });
      const entry = (): { key: string; payload: Uint8Array } => ({
        key: "facts",
        payload: randomBytes(payloadBytes),
      });
      for (let sent = 0; sent < entries; sent += batch)
        await client.appendBatch("c", Array.from({ length: batch }, entry));
    }),
  ],
};

async function measure(bench: Bench, how: string, fill: (ledger: Ledger) => Promise<void>): Promise<Line> {
  await using data = await scratchDirectory(bench, "disk");
  await using ledger = await startLedger(bench, data.path);
  await fill(ledger);
  const bytes = ledgerFileBytes(data.path) / entries;
  return {
    what: `on disk for one entry, ${how}`,
    ours: { value: bytes, unit: "B" },
    against: { name: "its payload", value: payloadBytes, unit: "B" },
    bar: { score: { value: bytes / payloadBytes, unit: "x" }, better: "less", atLeast: 1.5, aim: 1.2 },
  };
}
