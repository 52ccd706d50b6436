/**
 * Results of a release's own functions, for stored values that a small ledger does not have.
 *
 * @module
 */

import { basename } from "node:path";
import type { Entry } from "../../src/core/entry.ts";
import { loadHasher } from "../../src/hash/load-hasher.ts";
import { writeJson } from "./recording.ts";
import type { Release } from "./release.ts";
import { sourcePath } from "./source-path.ts";

interface Modules {
  "record/access/summary.ts": typeof import("../../src/record/access/summary.ts");
  "record/access/ticket-text.ts": typeof import("../../src/record/access/ticket-text.ts");
  "client/context-positions.ts": typeof import("../../src/client/context-positions.ts");
  "cluster/rules/digest.ts": typeof import("../../src/cluster/rules/digest.ts");
  "cluster/rules/placement.ts": typeof import("../../src/cluster/rules/placement.ts");
  "core/entry-id.ts": typeof import("../../src/core/entry-id.ts");
  "core/entry.ts": typeof import("../../src/core/entry.ts");
  "core/own-contexts.ts": typeof import("../../src/core/own-contexts.ts");
  "core/vector.ts": typeof import("../../src/core/vector.ts");
  "record/identity/outside-caller.ts": typeof import("../../src/record/identity/outside-caller.ts");
  "answers/scan/tokens.ts": typeof import("../../src/answers/scan/tokens.ts");
  "indexes/search/segments/format/vector-records.ts": typeof import("../../src/indexes/search/segments/format/vector-records.ts");
  "server/saved-schedules.ts": typeof import("../../src/server/saved-schedules.ts");
  "record/store/data-directory.ts": typeof import("../../src/record/store/data-directory.ts");
  "record/store/heap/pointers.ts": typeof import("../../src/record/store/heap/pointers.ts");
}

/** Returns the vectors by name, as the source of a checkout computes them. */
export async function computeVectors(checkout: string): Promise<Record<string, unknown>> {
  const load = <Path extends keyof Modules>(path: Path): Promise<Modules[Path]> =>
    import(sourcePath(checkout, path));
  const hasher = await loadHasher();
  const nodeIds = ["1", "2", "3", "4", "5"].map((digit) => digit.repeat(32));
  const hash = Uint8Array.from({ length: 32 }, (_, at) => at);

  const pointer = new Uint8Array(14);
  (await load("record/store/heap/pointers.ts")).putPointer(pointer, 0, 0x1234_5678_9abc, -2, 3);
  const signs = new Uint8Array(2);
  (await load("indexes/search/segments/format/vector-records.ts")).writeSigns(
    Int8Array.of(1, 0, -1, 5, -5, 0, 0, 0, 127),
    signs,
    0,
  );
  const { placementOrder } = await load("cluster/rules/placement.ts");
  const position = { committed: 2, latest: 3, root: hash, accepted: { counter: 4, nodeId: "1".repeat(32) } };
  const unread = { contextId: "app/é", after: 2, afterHash: hash, through: 9 };
  const positions = new Map([
    ["app/a", { sequence: 300n, token: hash.slice(0, 16) }],
    ["app/b", { sequence: 2n, token: undefined }],
  ]);
  const { saltMetadataName, movedMetadataName } = await load("core/entry.ts");
  const { timestampsPrefix, progressContextId } = await load("core/own-contexts.ts");
  const { randomKeyPrefix } = await load("core/entry-id.ts");
  const { moved, unfinishedCopy } = (await load("record/store/data-directory.ts")).dataPaths("data");
  return {
    "reserved names": [
      saltMetadataName,
      movedMetadataName,
      timestampsPrefix,
      progressContextId,
      randomKeyPrefix,
    ],
    "record of saved progress": await progressRecord(await load("server/saved-schedules.ts")),
    "files that prevent a start": [basename(moved), basename(unfinishedCopy)],
    "resume token of a scan": (await load("answers/scan/tokens.ts")).formatScanToken({
      horizonNs: 9n,
      last: { timeNs: 5n, contextId: "app/é", sequence: 2 },
    }),
    "pointer beyond 2^32": pointer.toHex(),
    "signs of a vector": signs.toHex(),
    "quantized vector": [...(await load("core/vector.ts")).quantized("m", [0.12, -0.8, 0.31]).values],
    "placement of replicas": ["a", "app/é"].map((id) => placementOrder(id, nodeIds, hasher)),
    "digest item of a replica": (await load("cluster/rules/digest.ts"))
      .digestItem("app/é", position, hasher)
      .toHex(),
    "key for tickets": (await load("record/access/ticket-text.ts")).ticketKey("a".repeat(52)),
    "digest in a summary of tokens": (await load("record/access/summary.ts")).digestOf([
      { sequence: 1, id: "a", appendedAtNs: 2n },
    ]),
    "names of an outside caller": (await load("record/identity/outside-caller.ts")).outsideNames(
      "oidc",
      "planner",
    ),
    "page token of a count": (await load("answers/scan/tokens.ts")).formatCountToken({
      sinceNs: 1n,
      untilNs: 5n,
      unread,
    }),
    "cursor of a client": (await load("client/context-positions.ts")).formatContextsCursor({
      positions,
      onlyNew: true,
    }),
  };
}

/** Returns the key and the payload under which a job saves its progress. */
async function progressRecord({ savedSchedules }: Modules["server/saved-schedules.ts"]): Promise<string[]> {
  const record: string[] = [];
  const append = async (_contextId: string, { key, payload }: Entry): Promise<object> => {
    record.push(key, Buffer.from(payload).toString());
    return {};
  };
  const order = async (): Promise<object> => ({ id: Uint8Array.of(1, 2) });
  const parts = [{ append }, { order }] as unknown as Parameters<typeof savedSchedules>;
  await savedSchedules(...parts).save("retention", { mark: "3-ab", buckets: [[4n, 5n]] });
  return record;
}

export async function recordVectors({ checkout }: Release, folder: string): Promise<void> {
  await writeJson(`${folder}/answers.json`, await computeVectors(checkout));
}
