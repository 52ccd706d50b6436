import { expect, test } from "bun:test";
import type { Unit } from "../../src/record/ledger/commit-unit.ts";
import { Committer } from "../../src/record/ledger/committer.ts";
import {
  type Commit,
  type CommitExtras,
  type Store,
  StoreError,
} from "../../src/record/ledger/store-port.ts";
import { createSystemClock } from "../../src/system/system-clock.ts";
import { hasher } from "../support/ledger-world.ts";

test("what may fail where others do not has a commit of its own, and is no trouble of the disk", async () => {
  const commits: Commit[] = [];
  let isFull = false;
  let nowMs = 0;
  const store = {
    async commit(commit: Commit) {
      commits.push(commit);
      if (isFull) throw new StoreError("full", "there is no room");
      if ((commit.subtrees ?? []).length > 0) throw new StoreError("io", "the file is damaged there");
      return { kind: "committed", syncMicros: 1 };
    },
  } as unknown as Store;
  const clock = { ...createSystemClock(), monotonicMs: () => nowMs };
  const observer = { advanced() {}, measured() {} };
  const committer = new Committer({ store, clock, hasher, observer });
  const outcomes: string[] = [];
  const enqueue = (name: string, extras: CommitExtras, isAlone: boolean): void => {
    const unit: Unit = {
      ...{ state: undefined, entries: 1, bytes: 1, isAlone },
      plan() {},
      rows: () => [],
      headAfter: () => undefined,
      extras: () => extras,
      committed: () => void outcomes.push(`${name} is written`),
      failed: ({ facts }) => void outcomes.push(`${name}: ${facts.reason}`),
    };
    committer.enqueue(unit);
  };
  const unneeded = [1];
  const subtrees = [{ log: 1, level: 1, index: 0, root: new Uint8Array(32) }];
  for (const name of ["a", "b"]) enqueue(name, { unneeded }, false);
  enqueue("repair", { subtrees }, true);
  for (const name of ["c", "d"]) enqueue(name, { unneeded }, false);
  await committer.drained();
  expect(outcomes.sort()).toEqual([
    ...["a is written", "b is written", "c is written", "d is written", "repair: STORAGE_FAILED"],
  ]);
  expect(commits.length).toBe(3);
  expect(committer.trouble).toBeUndefined();

  isFull = true;
  enqueue("e", { unneeded }, false);
  await committer.drained();
  expect(committer.trouble?.facts.reason).toBe("DISK_FULL");
  nowMs += 3_600_000;
  enqueue("repair", { subtrees }, true);
  await committer.drained();
  expect(committer.trouble).toBeUndefined();
});
