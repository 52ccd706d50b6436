/**
 * The newest entry of each key.
 *
 * @module
 */

import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { limits } from "../core/limits.ts";
import { EntrySchema } from "../gen/converge/context/v1/context_pb.ts";
import type { GetLatestRequestSchema, GetLatestResponse } from "../gen/converge/ledger/v1/latest_pb.ts";
import { ledgerEntry } from "./entry.ts";
import { type GapOptions, gapTeller, type ScannedEntry } from "./scan.ts";
import { selectionMessage, type SelectionOptions } from "./selection.ts";

export interface LatestOptions extends SelectionOptions, GapOptions {
  /** Only entries that pass these filters count as versions of their key. */
  readonly among?: SelectionOptions["where"];
  /** Orders by time across contexts. Otherwise by context, then by sequence. */
  readonly newestFirst?: boolean | undefined;
  /** False leaves the payloads empty. Filters still see them. */
  readonly payloads?: boolean | undefined;
  /** All entries unless given. */
  readonly limit?: number | undefined;
  readonly offset?: number | undefined;
  readonly pageToken?: string | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface LatestPage {
  readonly entries: readonly ScannedEntry[];
  /** The `pageToken` of the next call. Empty if no entries follow. */
  readonly nextPageToken: string;
}

/** Joins the server's pages until the limit is reached. */
export async function latest(
  options: LatestOptions,
  send: (request: MessageInitShape<typeof GetLatestRequestSchema>) => Promise<GetLatestResponse>,
): Promise<LatestPage> {
  const { limit: wanted = Infinity, newestFirst = false, offset = 0, pageToken = "" } = options;
  if (!(wanted >= 1)) throw new RangeError(`limit is ${wanted}: give 1 or more, or leave it out for all`);
  const request = {
    selection: selectionMessage(options),
    among: selectionMessage({ where: options.among }).filters ?? [],
    newestFirst,
    withoutPayloads: options.payloads === false,
    allowGaps: options.onGap !== undefined,
  };
  const tell = gapTeller(options);
  /** A key that is updated between two pages can come again. */
  const entries = new Map<string, ScannedEntry>();
  for (let start = { offset, pageToken }; ;) {
    const limit = Math.min(wanted - entries.size, limits.latestEntriesMax);
    const { nextPageToken, ...page } = await send({ ...request, ...start, limit });
    tell(page.gaps);
    for (const { contextId, entry = create(EntrySchema) } of page.entries)
      entries.set(`${contextId}\n${entry.key}`, { contextId, entry: ledgerEntry(entry, contextId) });
    if (nextPageToken === "" || entries.size >= wanted)
      return { entries: [...entries.values()], nextPageToken };
    start = { offset: 0, pageToken: nextPageToken };
  }
}
