/**
 * The disk for one traced chat, beyond that of an empty ledger: with the search index and the catalog, after compaction.
 *
 * @module
 */

import { ok } from "node:assert";
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { createLedgerClient } from "../../../../src/client/index.ts";
import { post } from "../../../../test/adapters/otel/requests.ts";
import { until } from "../../../../test/support/until.ts";
import type { Line } from "../../line.ts";
import { indexProgress } from "../../measure/search-index.ts";
import { type Ledger, startDefaultLedger, startLedger } from "../../peers/ledger.ts";
import { phoenixPrograms, startPhoenix } from "../../peers/phoenix.ts";
import { postgresProgram, startDatabase, storeFlags, tableBytes } from "../../peers/postgres.ts";
import { type Bench, type Row, scratchDirectory } from "../../run/bench.ts";
import { runChild } from "../../run/child.ts";
import { versionsOf } from "../../run/versions.ts";
import { hasCaughtUp } from "../catalog/filled-month.ts";
import { type GrowingChat, photoBytesOf, requestsOf } from "./growing-chat.ts";

/** Returns bytes. */
type Measure = (bench: Bench, chat: GrowingChat) => Promise<number>;

const photoChat: GrowingChat = { turns: 40, hasPhotos: true };
const shortChat: GrowingChat = { turns: 20, hasPhotos: false };
const longChat: GrowingChat = { turns: 200, hasPhotos: false };
const places: Record<string, Measure> = {
  "the file": fileBytes,
  "the file without the search index": (bench, chat) => fileBytes(bench, chat, false),
  PostgreSQL: postgresBytes,
  "a backup": backupBytes,
};
const catchUpMsMax = 600_000;

export const chatDisk: Row = {
  name: "chat-disk",
  needs: [postgresProgram("initdb")],
  onRequest: true,
  run: async (bench): Promise<readonly Line[]> => {
    const lines: Line[] = [];
    for (const [place, measure] of Object.entries(places)) {
      const ofVersions = (chat: GrowingChat): Promise<number[]> =>
        Array.fromAsync(versionsOf(bench), (version) => measure(version.bench, chat));
      const [photos, short, long] = [
        await ofVersions(photoChat),
        await ofVersions(shortChat),
        await ofVersions(longChat),
      ];
      const growth = long.map((bytes, version) => bytes / (short[version] ?? NaN));
      const timesPhotos = photos.map((bytes) => bytes / photoBytesOf(photoChat));
      lines.push(
        lineOf(`${place}: 40 turns with photos, against the photos`, photos, timesPhotos, {
          atLeast: 3,
          aim: 1.5,
        }),
        lineOf(`${place}: 200 turns of text, against 20`, long, growth, { atLeast: 15, aim: 11 }),
      );
    }
    return lines;
  },
};

export const phoenixChatDisk: Row = {
  name: "phoenix-chat-disk",
  needs: phoenixPrograms,
  onRequest: true,
  run: (bench): Promise<readonly Line[]> =>
    Array.fromAsync([photoChat, longChat], async (chat): Promise<Line> => {
      const [ours, theirs] = [await fileBytes(bench, chat), await phoenixBytes(bench, chat)];
      return {
        what: `disk for ${chat.turns} turns ${chat.hasPhotos ? "with photos" : "of text"}`,
        ours: { value: ours / 1e6, unit: "MB" },
        against: { name: "Phoenix", value: theirs / 1e6, unit: "MB" },
        bar: { score: { value: ours / theirs, unit: "x" }, better: "less", atLeast: 1 },
      };
    }),
};

/** Takes the figures of this version, and then of the older one. */
function lineOf(
  what: string,
  [ours = NaN, theirs]: readonly number[],
  [score = NaN, olderScore]: readonly number[],
  marks: { readonly atLeast: number; readonly aim: number },
): Line {
  return {
    what,
    ours: { value: ours / 1e6, unit: "MB" },
    ...(theirs !== undefined && { against: { name: "the older server", value: theirs / 1e6, unit: "MB" } }),
    bar: { score: { value: score, unit: "x" }, better: "less", ...marks },
    ...(olderScore !== undefined && { note: `the older server: ${olderScore.toFixed(1)} x` }),
  };
}

async function fileBytes(bench: Bench, chat: GrowingChat, hasIndex = true): Promise<number> {
  await using data = await scratchDirectory(bench, "chat");
  await using ledger = await (hasIndex ? startDefaultLedger : startLedger)(bench, data.path);
  return await growthOf(ledger, chat, hasIndex, async () => {
    await createLedgerClient({ url: ledger.url }).compact();
    return statSync(join(data.path, "ledger.db")).size;
  });
}

async function postgresBytes(bench: Bench, chat: GrowingChat): Promise<number> {
  await using database = await startDatabase(bench);
  await using ledger = await startDefaultLedger(bench, undefined, await storeFlags(bench, database));
  return await growthOf(ledger, chat, true, async () => {
    await database.server.sql("VACUUM FULL", database.url);
    return await tableBytes(database);
  });
}

async function backupBytes(bench: Bench, chat: GrowingChat): Promise<number> {
  await using place = await scratchDirectory(bench, "backup");
  await using ledger = await startLedger(bench);
  return await growthOf(ledger, chat, false, async () => {
    await runChild([...bench.server, "backup", place.path, "--url", ledger.url]);
    return folderBytes(place.path);
  });
}

async function growthOf(
  ledger: Ledger,
  chat: GrowingChat,
  hasIndex: boolean,
  bytes: () => Promise<number>,
): Promise<number> {
  const before = await bytes();
  for (const request of requestsOf(chat)) {
    const answer = await post(`${ledger.url}/v1/traces`, request, {
      "content-type": "application/x-protobuf",
    });
    ok(answer.ok, await answer.text());
  }
  await createLedgerClient({ url: ledger.url }).conversations({ sort: "cost", limit: 1 });
  const hasAll = async (): Promise<boolean> =>
    (await hasCaughtUp(ledger)) && (!hasIndex || (await indexProgress(ledger)).entries >= 2 * chat.turns);
  await until("the index and the catalog have all spans", hasAll, catchUpMsMax);
  return (await bytes()) - before;
}

/** Phoenix is stopped for each measurement, which empties its write-ahead log. */
async function phoenixBytes(bench: Bench, chat: GrowingChat): Promise<number> {
  await using data = await scratchDirectory(bench, "phoenix");
  const bytesAfter = async (requests: readonly Uint8Array[]): Promise<number> => {
    {
      await using phoenix = await startPhoenix(bench, data.path);
      for (const request of requests) await phoenix.send(request);
      const hasAll = async (): Promise<boolean> =>
        (await phoenix.project<number>("recordCount")) === 2 * requests.length;
      await until("Phoenix has all spans", hasAll, catchUpMsMax, 1000);
    }
    return folderBytes(data.path);
  };
  const empty = await bytesAfter([]);
  return (await bytesAfter([...requestsOf(chat)])) - empty;
}

function folderBytes(path: string): number {
  return readdirSync(path).reduce((sum, name) => sum + statSync(join(path, name)).size, 0);
}
