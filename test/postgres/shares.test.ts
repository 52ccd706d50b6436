import { describe, expect, test } from "bun:test";
import { leaseMs, Shares } from "../../src/record/store/postgres/shares.ts";
import { type Share, sharedRounds } from "../../src/system/tasks/share.ts";
import { until } from "../support/until.ts";
import { describePostgres, type Opened, openAt } from "./with-postgres.ts";

const ids = Array.from({ length: 3000 }, (_, index) => `chats/${index}`);
const idsOf = (share: Share): string[] => ids.filter((id) => share.isMine(id));

/** Three servers that run one job. `beat` tells each of those that it names of the others. */
function threeServers() {
  const clock = { nowMs: 0, monotonicMs: () => clock.nowMs };
  const serverOf = (id: string) => {
    const shares = new Shares(id, clock);
    const share = shares.of("job");
    share.renew();
    return { id, shares, share };
  };
  const [a, b, c] = [serverOf("a"), serverOf("b"), serverOf("c")];
  const beat = (...live: (typeof a)[]): void => {
    for (const server of live) {
      const others = live.filter((other) => other !== server);
      server.shares.update(others.map(({ id, shares }) => `${id} ${shares.jobs}`).join("\n"));
    }
  };
  beat(a, b, c);
  return { clock, a, b, c, beat };
}

describe("the shares of a job", () => {
  test("have each id once, and are of about one size", () => {
    const { a, b, c } = threeServers();
    const parts = [a, b, c].map(({ share }) => idsOf(share));
    expect(parts.flat().sort()).toEqual(ids.toSorted());
    for (const part of parts) expect(part.length).toBeWithin(900, 1100);
  });

  test("are in proportion to the weights", () => {
    const { a, b, c, beat } = threeServers();
    a.share.renew(1 / 8);
    beat(a, b, c);
    expect([a, b, c].flatMap(({ share }) => idsOf(share)).sort()).toEqual(ids.toSorted());
    expect(idsOf(a.share).length).toBeWithin(130, 230);
    expect(b.share.takeovers).toBe(1);
  });

  test("keep their ids when another server goes, and take over its ids", () => {
    const { a, b, beat } = threeServers();
    const before = idsOf(a.share);
    beat(a, b);
    expect(before.filter((id) => !a.share.isMine(id))).toEqual([]);
    expect([...idsOf(a.share), ...idsOf(b.share)].sort()).toEqual(ids.toSorted());
    expect(a.share.takeovers).toBe(1);
  });

  test("leave out a server whose job is stuck, until it goes on", () => {
    const { clock, a, b, c, beat } = threeServers();
    const before = idsOf(a.share);
    clock.nowMs += leaseMs;
    a.share.renew();
    beat(a, b, c);
    expect(idsOf(a.share)).toEqual(ids);

    b.share.renew();
    c.share.renew();
    beat(a, b, c);
    expect(idsOf(a.share)).toEqual(before);
  });

  test("leave out a server that does not run it", () => {
    const { a, b, c, beat } = threeServers();
    const other = a.shares.of("a job with other settings");
    other.renew();
    beat(a, b, c);
    expect(idsOf(other)).toEqual(ids);
  });

  test("have a round after each interval, and after a takeover", async () => {
    const { clock, a, b, beat } = threeServers();
    let rounds = 0;
    const round = async (): Promise<void> => void (rounds += 1);
    const run = sharedRounds({ clock, share: a.share, intervalMs: 3_600_000, round });
    const roundsAfter = async (ms: number): Promise<number> => {
      clock.nowMs += ms;
      await run(new AbortController().signal);
      return rounds;
    };
    expect([await roundsAfter(0), await roundsAfter(3_599_999), await roundsAfter(1)]).toEqual([1, 1, 2]);
    beat(a, b);
    expect([await roundsAfter(1), await roundsAfter(1)]).toEqual([3, 3]);
  });
});

describePostgres("servers on one database", (database) => {
  async function serving(url: string): Promise<Opened> {
    const opened = await openAt(url);
    const claim = { name: "log", publicKeys: [new Uint8Array(32)], retired: [], keyFile: "key" };
    await opened.postgres.serve({ ...claim, describe: () => "{}" });
    return opened;
  }

  test("share a job with those that run it, and with no earlier version", async () => {
    const url = await database().newDatabase();
    await using one = await serving(url);
    const share = one.postgres.shareOf("job");
    const shareSize = async (): Promise<number> => {
      await one.postgres.announce();
      return idsOf(share).length;
    };
    await one.postgres.execute("SELECT ledger.beat('released', '{}', false, 12)");
    expect(await shareSize()).toBe(ids.length);
    {
      await using two = await serving(url);
      expect(await shareSize()).toBe(ids.length);
      two.postgres.shareOf("job").renew();
      await until("the job is shared", async () => (await shareSize()) < ids.length);
    }
    await until("the share is taken over", async () => (await shareSize()) === ids.length);
  });
});
