import { expect, test } from "bun:test";
import { bearer, clientOf, idOf, startGuarded } from "../access/guarded-server.ts";
import { readLines, untilLogged } from "../access/read-lines.ts";
import { startServerProcess } from "../support/server-process.ts";
import { until } from "../support/until.ts";

test("a forwarded read is logged once, by the node that knows its caller", async () => {
  const flags = ["--gossip", "127.0.0.1:0", "--replicas", "1", "--log-reads"];
  await using first = await startGuarded(...flags);
  const seed = /gossip.* (127\.0\.0\.1:\d+)/.exec(first.stdout())?.[1] ?? "";
  await using second = await startServerProcess({ flags: [...flags, "--join", seed, "--auth", "always"] });
  const nodes = [first, second];
  for (const node of nodes)
    await until(
      "both have joined",
      async () => (await clientOf(node, first.adminToken).membership.members()).members.length === 2,
    );
  for (const context of ["chat", "last"]) await first.admin.append(context, "k", "text");

  // One of the nodes has no replica.
  const callers: string[] = [];
  for (const node of nodes) {
    const token = await first.issue("read:*");
    callers.push(`agent (${idOf(token)})`);
    await until("the node answers", async () => {
      const answer = await fetch(`${node.url}/v1/contexts/chat/entries`, { headers: bearer(token) });
      return (await answer.text()).includes('"text"') && answer.ok;
    });
  }
  for (const [at, node] of nodes.entries()) {
    await until("the node answers", async () => {
      const answer = await fetch(`${node.url}/v1/contexts/last/entries`, {
        headers: bearer(first.adminToken),
      });
      return (await answer.text()).includes('"text"') && answer.ok;
    });
    await untilLogged(node, { context: "last" });
    expect(readLines(node).filter(({ context }) => context !== "last")).toEqual([
      { caller: callers[at] ?? "", method: "Get", context: "chat" },
    ]);
  }
});
