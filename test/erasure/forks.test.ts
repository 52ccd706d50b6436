/** With `--write-copies 1` the record of an erasure may be superseded, and other entries take the sequences that it names. */

import { expect, spyOn, test } from "bun:test";
import { ReplicatedWorld } from "../cluster/support/replicated-world.ts";
import { SharedCopy } from "../cluster/support/shared-copy.ts";
import { sharedWorld } from "../cluster/support/shared-world.ts";
import { input } from "../support/ledger-world.ts";
import { until } from "../support/until.ts";
import { damageOf, erase, request, shape } from "./erasing.ts";

test.each([
  [2, true, "kept - other more R"],
  [2, false, "kept - other more R"],
  [3, true, "kept common other more R"],
])(
  "a superseded erasure from entry %d on (carried out: %p) erases what it meant, and nothing else",
  async (from, isDone, expected) => {
    using world = new ReplicatedWorld({ nodes: 2, replicas: 2, writeCopies: "1" });
    const [loser, winner = loser] = await world.ordered("c");
    for (const payload of ["kept", "common"])
      await loser.ledger.append("c", input({ payload }), { minCopies: 2 });
    world.cut.add(`${loser.nodeId}>${winner.nodeId}`).add(`${winner.nodeId}>${loser.nodeId}`);
    await loser.ledger.append("c", input({ payload: "secret" }), { minCopies: 0 });
    await (isDone ? erase(loser.local, "c", from, 3) : loser.local.erasures.record(request("c", from, 3)));
    world.kill(loser);
    for (const payload of ["other", "more"])
      await winner.ledger.append("c", input({ payload }), { minCopies: 0 });
    world.heal();
    for (const { local } of world.nodes) {
      await until("the record is re-appended", async () => /more.* R$/.test(await shape(local, "c")));
      await local.erasures.finishPending();
      expect([await shape(local, "c"), await damageOf(local, "c")]).toEqual([expected, []]);
    }
  },
);

test("a node wipes its file once after it has given a copy away", async () => {
  const copy = await SharedCopy.of(sharedWorld());
  const { replicas } = copy.world.ledger;
  const wipe = spyOn(copy.world.store, "wipe");
  await copy.append(["1"]);
  await replicas.wipeRemains();
  expect(wipe).not.toHaveBeenCalled();
  await replicas.drop(copy.state);
  await until("it has wiped", () => replicas.wipeRemains().then(() => wipe.mock.calls.length > 0));
  await replicas.wipeRemains();
  expect(wipe).toHaveBeenCalledTimes(1);
});
