/**
 * A worker that logs its events, in a process of its own so that it can be killed. A payload is the milliseconds that its handler takes.
 *
 * @module
 */

import { appendFileSync } from "node:fs";
import { createLedgerClient } from "../../../src/client/ledger-client.ts";
import type { WorkerEvent } from "../check/workers.ts";
import type { WorkerSettings } from "./worker-process.ts";

const saveAfterEntries = 50;
const { urls, prefix, share, logFile, untilCaughtUp, runsAhead } = JSON.parse(
  Bun.argv[2] ?? "",
) as WorkerSettings;
const note = (event: WorkerEvent): void => appendFileSync(logFile, `${JSON.stringify(event)}\n`);

async function handle(contextId: string, sequence: number, durationMs: number): Promise<void> {
  note({ kind: "start", contextId, sequence });
  await Bun.sleep(durationMs);
  note({ kind: "end", contextId, sequence });
}

note({ kind: "run", repeatsMax: saveAfterEntries });
await createLedgerClient({ url: urls, retryMs: 120_000, onRetry() {} }).consume(
  "trial/worker",
  {
    prefix,
    share,
    concurrency: 8,
    saveAfterEntries,
    untilCaughtUp: untilCaughtUp === true,
    onNotice: ({ kind }) => kind === "replay" && note({ kind }),
  },
  ({ contextId, entry }) => {
    const handling = handle(contextId, Number(entry.sequence), Number(entry.text()));
    return runsAhead === true ? undefined : handling;
  },
);
