/** Damage in entries that were superseded: no other node has them, so nothing repairs them. */

import { expect, setDefaultTimeout, test } from "bun:test";
import { input } from "../../support/ledger-world.ts";
import { patienceMs, until } from "../../support/until.ts";
import { kept } from "../store/cluster-commit.ts";
import { contextId, flipped, type RepairNode, RepairWorld } from "./repair-world.ts";

setDefaultTimeout(4 * patienceMs);

const common = 5;

/** Stores two entries on the leader alone, stops it, and lets the others continue with one of their own. Returns the stopped node. */
async function leaveBehind(world: RepairWorld): Promise<RepairNode> {
  await world.append(common);
  await world.equal();
  const home = await world.home();
  world.away.add(home.nodeId);
  const inputs = ["payload x", "payload y"].map((payload) => input({ key: "k", payload }));
  const appended = home.ledger.appendBatch(contextId, inputs, { minCopies: 0 }).catch(() => {});
  await until("the leader has stored them", async () => (await home.rows()).length === common + 2);
  home.stop();
  await appended;
  await world.append(1);
  return home;
}

/** Starts a node that reaches the others. While `isUnreadable` returns true, its archives lie in a damaged page. */
function bringBack(world: RepairWorld, node: RepairNode, isUnreadable: () => boolean): void {
  node.start();
  const { replicas } = node.ledger;
  const archived = replicas.archived.bind(replicas);
  replicas.archived = async (archive, after, bytesMax) => {
    if (isUnreadable()) node.broken.push({ log: archive.log, after: 0, through: archive.last });
    return await archived(archive, after, bytesMax);
  };
  world.away.clear();
  world.changed();
}

async function archivesOf({ store }: RepairNode): Promise<number> {
  return (await kept(store).archives(contextId, 10)).length;
}

test.each([
  ["is re-appended if it is intact", "none", common + 3],
  ["is dropped if its page is damaged", "page", common + 1],
  ["is dropped as a whole if one of its entries is damaged", "entry", common + 1],
] as const)("a superseded batch that was never acknowledged %s", async (_, damage, length) => {
  using world = new RepairWorld();
  const home = await leaveBehind(world);
  if (damage === "entry") await home.spoilRow(common + 2, flipped);
  bringBack(world, home, () => damage === "page");
  await world.equal();
  await until("the archive is settled", async () => (await archivesOf(home)) === 0);
  await world.equal();
  expect((await home.rows()).length).toBe(length);
});

test("a damaged archive of acknowledged entries is kept, and re-appended when it can be read again", async () => {
  using world = new RepairWorld({ writeCopies: "1" });
  const home = await leaveBehind(world);
  let isUnreadable = true;
  bringBack(world, home, () => isUnreadable);
  await until("it was read several times", () => home.broken.length > 2);
  expect(await archivesOf(home)).toBe(1);
  isUnreadable = false;
  home.broken.length = 0;
  world.changed();
  await until("the archive is settled", async () => (await archivesOf(home)) === 0);
  await world.equal();
  expect((await home.rows()).length).toBe(common + 3);
});
