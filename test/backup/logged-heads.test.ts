import { expect, test } from "bun:test";
import type { BackupServer } from "../../src/record/backup/backup-ports.ts";
import { LoggedHeads } from "../../src/record/backup/logged-heads.ts";
import { runOf } from "../../src/record/backup/runs.ts";
import { type HeadRecord, headRecord } from "../../src/core/tlog/records.ts";
import { appendMany, get, hasher } from "../support/ledger-world.ts";
import { failureText, type MemoryServer, memoryServer } from "./memory-server.ts";

interface Comparison {
  /** Each is a true record of context `c` unless it says otherwise. */
  readonly records: readonly (Partial<HeadRecord> & { readonly size: number })[];
  readonly generation?: bigint;
  readonly isCluster?: boolean;
  readonly calls?: Partial<BackupServer>;
}

const root = new Uint8Array(32);

/** Compares records with context `c`, of which an earlier backup has 2 entries and the server 4. */
async function compare(server: MemoryServer, comparison: Comparison): Promise<string[]> {
  const { ledger } = server;
  await server.take();
  const { logs, manifest } = await server.open();
  const log = logs.get("c");
  if (log === undefined) throw new Error("the backup lacks the context");
  await appendMany(ledger, "c", 2);
  const source = { ...manifest.source, memberIds: comparison.isCluster ? ["a", "b"] : ["a"] };
  const heads = new LoggedHeads({ server: { ...server.calls, ...comparison.calls }, source, logs, hasher });
  const leaves = await Array.fromAsync(comparison.records, async (record, index) => {
    const size = BigInt(Math.min(record.size, 4));
    const head = await ledger.integrity.treeHead({ kind: "context", contextId: "c" }, size, "rfc6962");
    const wire = headRecord({ contextId: "c", generation: 1, root: head.root, ...record });
    return { sequence: index + 1, contentHash: root, wire };
  });
  heads.extend({ size: 0, subtrees: new Uint8Array() }, runOf("", 0n, leaves));
  const { entries } = await get(ledger, "c", { afterSequence: 2n });
  heads.extend({ size: 2, subtrees: log.frontier }, runOf("c", 2n, entries));
  Object.assign(log, { size: 4n, generation: comparison.generation ?? 1n });
  return await heads.check();
}

test.each<[string, Comparison["records"], string]>([
  ["a later generation", [{ size: 3, generation: 2 }], "generation 2, and it is in 1"],
  ["more entries", [{ size: 5 }], "5 entries, and it has 4"],
  ["another root of new entries", [{ size: 3, root }], "another root for its first 3 entries"],
  ["another root of saved entries", [{ size: 1, root }], "another root for its first 1 entries"],
  ["a size that shrinks", [{ size: 4 }, { size: 1 }], "another root for its first 1 entries"],
  ["a missing context", [{ size: 1, contextId: "d" }], "1 entries, and the context is not there"],
])("a log of logs with %s is damage", async (_, records, message) => {
  using server = await memoryServer();
  expect(await failureText(compare(server, { records }))).toContain(message);
});

test("a response without pages is no confirmation", async () => {
  using server = await memoryServer();
  const empty = await server.calls.readBackupLogs({ nodeId: server.nodeId });
  const calls = { readBackupLogs: async () => empty };
  expect(await failureText(compare(server, { records: [{ size: 1 }], calls }))).toContain("does not answer");
});

test.each<[string, Comparison, string[]]>([
  ["true records", { records: [{ size: 1 }, { size: 3 }, { size: 4 }] }, []],
  ["records of a past generation", { records: [{ size: 9 }], generation: 2n }, []],
  [
    "records of two generations",
    { records: [{ size: 8 }, { size: 3, generation: 2 }, { size: 9 }], generation: 2n },
    [],
  ],
  ["contexts that a cluster has lost", { records: [{ size: 1, contextId: "d" }], isCluster: true }, ["d"]],
])("%s are no damage", async (_, comparison, lost) => {
  using server = await memoryServer();
  expect(await compare(server, comparison)).toEqual(lost);
});
