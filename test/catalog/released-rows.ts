/**
 * Digests of the rows that the last release made of the recordings. Each release runs this file to write them, and nothing else
 * changes them.
 *
 * @module
 */

import { relative } from "node:path";
import { version } from "../../package.json";
import { Keys } from "../../src/indexes/catalog/keys.ts";
import { catalogRevision } from "../../src/indexes/catalog/manifest.ts";
import { readRow } from "../../src/indexes/catalog/read-row.ts";
import { writtenRow } from "../../src/indexes/catalog/stored-rows.ts";
import { loadRecording, recordingFiles } from "../recordings/recordings.ts";
import { ledgerWorld } from "../support/ledger-world.ts";
import { callOn, storeEntries } from "./entries-call.ts";

export interface ReleasedRows {
  readonly version: string;
  /** 0 for a release without a catalog. */
  readonly catalogRevision: number;
  readonly digests: Readonly<Record<string, string>>;
}

export const releasedRowsPath: string = `${import.meta.dir}/released-rows.json`;

/** A name includes the digest of the recording's payloads, so one that is recorded again counts as new. */
export async function rowDigests(): Promise<Record<string, string>> {
  const digests: Record<string, string> = {};
  for (const file of recordingFiles()) {
    const { contexts } = loadRecording(file);
    const { ledger } = ledgerWorld();
    await storeEntries(ledger, contexts);
    const rows: string[] = [];
    for (const id of contexts.keys()) {
      const { row } = await readRow(callOn(ledger), id);
      const { body, line, ...columns } = writtenRow(row, [], new Keys(1));
      rows.push(body.toHex(), line.toHex(), Object.entries(columns).join());
    }
    const payloads = [...contexts.values()].flat().map(({ payload }) => payload);
    const name = relative(`${import.meta.dir}/../recordings`, file.path);
    digests[`${name} ${digestOf(Buffer.concat(payloads))}`] = digestOf(rows.join());
  }
  return digests;
}

function digestOf(data: string | Uint8Array): string {
  return Bun.CryptoHasher.hash("sha256", data, "hex").slice(0, 12);
}

if (import.meta.main) {
  const released: ReleasedRows = { version, catalogRevision, digests: await rowDigests() };
  await Bun.write(releasedRowsPath, `${JSON.stringify(released, undefined, 2)}\n`);
}
