import { expect, test } from "bun:test";
import type { Commit, CommitOutcome } from "../../src/record/ledger/store-port.ts";
import { FaultyStore } from "../support/ledger-store.ts";
import { append, ledgerWorld } from "../support/ledger-world.ts";

/** Its reads see a commit before the ledger has the answer, as with a writer on another thread. */
class LateStore extends FaultyStore {
  beforeAnswer: () => Promise<void> = () => Promise.resolve();

  override async commit(commit: Commit): Promise<CommitOutcome> {
    const outcome = await super.commit(commit);
    await this.beforeAnswer();
    return outcome;
  }
}

test("lists name no entry that a read cannot return yet", async () => {
  const store = new LateStore();
  const { ledger } = ledgerWorld({ store });
  const listed = async (): Promise<string[]> => {
    const pages = [
      await ledger.list({ prefix: "", startAfter: "", limit: 0 }),
      await ledger.listRecent({ prefix: "", before: undefined, limit: 0 }),
    ];
    return pages.map(({ contexts }) => contexts.map(({ head }) => head.latest).join());
  };
  const during: string[][] = [];
  store.beforeAnswer = async () => {
    during.push(await listed());
  };
  await append(ledger, "a");
  await append(ledger, "a");
  expect([...during, await listed()]).toEqual([
    ["", ""],
    ["1", "1"],
    ["2", "2"],
  ]);
});
