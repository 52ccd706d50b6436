import { expect, test } from "bun:test";
import type { ClusterAnswers } from "../../scripts/record-release/cluster.ts";
import { RunFile } from "../../src/cluster/peers/run-file.ts";
import { ClusterReader } from "../../src/cluster/store/tables.ts";
import { openSqliteStore } from "../../src/record/store/sqlite-store.ts";
import { expectSuccess } from "./expectations.ts";
import { filesOf, readJson, versions, versionsSince } from "./releases.ts";

const workerUrl = new URL("../../src/server/store-writer.ts", import.meta.url);

// No server starts on the directory: it would call the ports in its roster, which may belong to other programs by now.
test.each([...versions])(
  "a cluster node of %s keeps its roster and the terms of its replica",
  async (version) => {
    using files = await filesOf(version);
    const folder = `${files.path}/cluster`;
    const { contextId, holders, epoch, committedSequence } = readJson(
      `${folder}/answers.json`,
    ) as ClusterAnswers;
    await expectSuccess(folder, ["verify", "--data", "data"]);

    await using stack = new AsyncDisposableStack();
    const store = await openSqliteStore({ directory: `${folder}/data`, workerUrl });
    stack.defer(() => store.close());
    const tables = new ClusterReader(store);
    const members = holders.map(({ nodeId, name }) => ({ nodeId, name }));
    expect(await tables.roster()).toMatchObject(members.toSorted((a, b) => (a.nodeId < b.nodeId ? -1 : 1)));
    const promised = { counter: Number(epoch.counter ?? 0), nodeId: epoch.nodeId };
    expect(await tables.replica(contextId)).toMatchObject({
      holders: members.map(({ nodeId }) => nodeId),
      ...{ promised, accepted: promised, committed: Number(committedSequence), leaving: false },
    });
  },
);

test.each(versionsSince("0.2.0"))(
  "a cluster node of %s remembers its own run and that of the other node",
  async (version) => {
    using files = await filesOf(version);
    const runs = new RunFile(`${files.path}/cluster/data`);
    expect(await runs.begin()).toBeUndefined();
    expect([runs.lineage.length, runs.register.known.size]).toEqual([2, 1]);
  },
);
