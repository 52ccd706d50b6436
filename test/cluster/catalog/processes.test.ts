/** The catalogs of executables that join, hang, are killed, return and leave. */

import { expect, setDefaultTimeout, test } from "bun:test";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { filesWith } from "../../support/file-contents.ts";
import { releaseTest } from "../../support/release-tier.ts";
import { scrape } from "../../support/scrape.ts";
import { runExecutable } from "../../support/server-process.ts";
import { patienceMs, until } from "../../support/until.ts";
import { listed, type NodeProcess, say, startAlone, startNode, untilBalanced } from "./node-processes.ts";

setDefaultTimeout(6 * patienceMs);

function has({ data }: NodeProcess, text: string): boolean {
  return filesWith(data, text).length > 0;
}

releaseTest("three nodes answer for a server that was alone, also while one hangs or is dead", async () => {
  using folder = temporaryDirectory();
  const data = `${folder.path}/a`;
  await using alone = await startAlone({ data });
  await say(alone, "chats/1", "customer-1");
  expect(await listed(alone)).toEqual(["chats/1"]);
  await alone.kill();
  await using a = await startNode("a", undefined, { data });
  await using b = await startNode("b", a, {});
  await using c = await startNode("c", a, {});
  await untilBalanced([a, b, c]);
  await say(c, "chats/2", "customer-2");
  for (const node of [a, b, c]) expect(await listed(node)).toEqual(["chats/1", "chats/2"]);

  await say(c, "chats/3", "customer-3");
  c.signal("SIGSTOP");
  await until("the answer is whole", async () => String(await listed(a)) === "chats/1,chats/2,chats/3");
  await c.kill();
  await say(a, "chats/4", "customer-4");
  await until(
    "the answer is whole",
    async () => String(await listed(b)) === "chats/1,chats/2,chats/3,chats/4",
  );
  await b.kill();
  await until("it names its gap", async () => /b, c|node b/.test(String(await listed(a))));
});

test("nodes take each other's rows, and answer exactly while the reader of a chat hangs", async () => {
  await using a = await startNode("a", undefined, {});
  await using b = await startNode("b", a, {});
  await using c = await startNode("c", a, {});
  await untilBalanced([a, b, c]);
  const ids: string[] = [];
  const talk = async (): Promise<void> => {
    for (let chats = 0; chats < 12; chats += 1) {
      const id = `chats/${1000 + ids.length}`;
      await say(a, id, "customer-1");
      ids.push(id);
    }
  };
  // A node that has been slow is left alone for a while.
  await until("each node has taken rows", async () => {
    await talk();
    for (const node of [a, b, c])
      await until("it has all", async () => String(await listed(node)) === String(ids));
    const scrapes = await Promise.all([a, b, c].map(({ url }) => scrape(url)));
    return scrapes.every((each) => each.value("converge_ledger_catalog_rows_taken_total") !== 0);
  });

  await talk();
  c.signal("SIGSTOP");
  let answer: string[] = [];
  await until("the answer names no gap", async () => {
    answer = await listed(a);
    return answer.every((line) => ids.includes(line));
  });
  expect(answer).toEqual(ids);
  await c.kill();
});

test("a node without a replica keeps nothing that was erased, and no rows outside the cluster", async () => {
  using folder = temporaryDirectory();
  const start = (name: string, seed?: NodeProcess): Promise<NodeProcess> =>
    startNode(name, seed, { data: `${folder.path}/${name}`, flags: ["--replicas", "1"] });
  await using a = await start("a");
  await using b = await start("b", a);
  await untilBalanced([a, b]);
  const onA: string[] = [];
  for (let number = 100; onA.length < 3; number += 1) {
    await say(a, `chats/${number}`, `customer-${number}`);
    await a.client.appendBatch(`chats/${number}`, [{ key: `mark-${number}`, payload: "" }]);
    if (!has(b, `mark-${number}`)) onA.push(String(number));
  }
  const [announced, missed, kept] = onA;
  await until("the job has read all", () => onA.every((number) => has(b, `customer-${number}`)));

  expect((await a.client.erase(`chats/${announced}`, { from: 1n, to: 2n })).pending).toEqual([]);
  for (const node of [a, b]) expect(has(node, `customer-${announced}`)).toBe(false);

  await b.kill();
  const { pending } = await a.client.erase(`chats/${missed}`, { from: 1n, to: 2n });
  expect(pending).toMatchObject([{ node: "b", why: expect.stringContaining("any feedback") }]);
  // The dead node may have feedback on the chat.
  expect(await a.client.conversation(`chats/${kept}`)).toMatchObject({ user: `customer-${kept}` });
  expect(String(await listed(a))).toContain(`chats/${kept}`);
  await using returned = await start("b", a);
  await until("the missed erasure is wiped", () => !has(returned, `customer-${missed}`));
  expect(has(returned, `customer-${kept}`)).toBe(true);

  await returned.kill();
  await using alone = await startAlone({ data: b.data });
  expect(await listed(alone)).not.toContain(`chats/${kept}`);
  await until("the rows of other nodes are wiped", () => !has(alone, `customer-${kept}`));

  await alone.kill();
  await using leaving = await start("b", a);
  await until("the catalog is built again", () => has(leaving, `customer-${kept}`));
  await until("it has left", async () => (await runExecutable(["leave", "--url", leaving.url])).code === 0);
  expect(has(leaving, `customer-${kept}`)).toBe(false);
  expect(await listed(a)).toContain(`chats/${kept}`);
});
