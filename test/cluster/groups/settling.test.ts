/** The second for which a new home holds broadcasts back, with the waits of a server on a virtual clock. */

import { describe, expect, test } from "bun:test";
import { groupTiming } from "../../../src/cluster/groups/group-answers.ts";
import { Process } from "../../sim/ledger/process.ts";
import { VirtualTime } from "../../sim/ledger/virtual-time.ts";
import { GroupGuest, GroupWorld, send } from "../support/group-world.ts";

/** Nodes 2 and 3 have a member each. Node 1, the home, has crashed unnoticed, and node 2 is next. */
async function crashedHome() {
  const time = new VirtualTime();
  const nextHome = new Process(time);
  const world = new GroupWorld(3, groupTiming, (number) => ({
    clock: (number === 2 ? nextHome : new Process(time)).clock(),
    // The longest waits.
    random: () => 0.999,
  }));
  const guests = [2, 3].map((number) => new GroupGuest(world.at(number), `m${number}`));
  await time.run(2000);
  world.crash(1);
  const heard = async (): Promise<readonly (readonly string[])[]> => {
    await time.run(3000);
    return guests.map(({ messages }) => messages);
  };
  return { time, world, nextHome, guests, heard };
}

describe("a broadcast during a failover reaches every member", () => {
  test("if the next home learns of the death while it looks the context up", async () => {
    const { time, world, heard } = await crashedHome();
    using _ = world;
    world.lookUp = () => time.sleep(20);
    world.see([3], [2, 3]);
    const sent = send(world.at(3), "during");
    await time.run(10);
    world.see([2], [2, 3]);
    expect([await time.meanwhile(sent), await heard()]).toEqual([2, [["during"], ["during"]]]);
  });

  test("if the next home stalls for longer than it waits", async () => {
    const { time, world, nextHome, heard } = await crashedHome();
    using _ = world;
    world.see([2], [2, 3]);
    const sent = send(world.at(2), "during");
    await time.run(10);
    nextHome.hold(1500);
    // It reads the announcement of the other node only after the stall.
    await time.run(1550);
    world.see([3], [2, 3]);
    expect([await time.meanwhile(sent), await heard()]).toEqual([2, [["during"], ["during"]]]);
  });

  test("however long before the next home a node has learned of the death", async () => {
    for (let earlyMs = 100; earlyMs <= 3000; earlyMs += 100) {
      const { time, world, heard } = await crashedHome();
      using _ = world;
      world.lookUp = () => time.sleep(100);
      world.see([3], [2, 3]);
      await time.run(earlyMs);
      world.see([2], [2, 3]);
      const members = await time.meanwhile(send(world.at(2), "during"));
      expect([earlyMs, members, await heard()]).toEqual([earlyMs, 2, [["during"], ["during"]]]);
    }
  });
});

test("a member whose node learns of the death after the wait is not counted, and gets a new list", async () => {
  const { time, world, guests, heard } = await crashedHome();
  using _ = world;
  world.see([2], [2, 3]);
  expect(await time.meanwhile(send(world.at(2), "during"))).toBe(1);
  world.see([3], [2, 3]);
  expect(await heard()).toEqual([["during"], []]);
  expect(guests.map(({ events }) => events.at(-1))).toEqual(["joined m3", "group m2@2 m3@3"]);
});

test("changes that follow each other hold a broadcast back for a bounded time", async () => {
  const { time, world } = await crashedHome();
  using _ = world;
  world.see([2], [2, 3]);
  let isSent = false;
  const sent = send(world.at(2), "during").finally(() => (isSent = true));
  for (let change = 0; change < groupTiming.settleMsMax / 50 + 1; change += 1) {
    world.see([2], change % 2 === 0 ? [2] : [2, 3]);
    await time.run(50);
  }
  expect(isSent).toBe(true);
  expect(await sent).toBe(1);
});
