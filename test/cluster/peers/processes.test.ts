/** Processes that have the id of a node, over real connections: only the one that was let in counts. */

import { expect, test } from "bun:test";
import type { PeerRequest } from "../../../src/cluster/peers/messages.ts";
import type { CountsAsNode } from "../../../src/cluster/peers/peers.ts";
import type { RunClaim } from "../../../src/cluster/rules/runs.ts";
import { failure, handlersOf, startNode, type TestNode } from "./peer-pair.ts";

const run = (digit: string): string => digit.repeat(16);
const body = new Uint8Array(0);
const terms = { timeoutMs: 10_000 };
const claim: RunClaim = {
  ...{ stage: "hold", run: { run: run("a"), step: 0, address: "" }, after: undefined, isLetIn: false },
};
const handlers = handlersOf({
  forward: ({ body: asked }: PeerRequest<"forward">) => ({ body: asked }),
  claim: () => ({ kind: "granted" }),
});

async function forward(from: TestNode, to: TestNode): Promise<string> {
  const answered = from.network.call(to.id, "forward", { hops: 0, method: "x", body }, terms);
  return await answered.then(
    () => "answered",
    () => failure(answered).then(({ facts }) => facts.reason),
  );
}

test("A process that is not let in is neither asked nor answered, but may claim to be its node", async () => {
  const letIn = new Set<string | undefined>([undefined]);
  const counts: CountsAsNode = (_, other) => letIn.has(other);
  const [a, b] = [
    await startNode(2, { handlers, run: run("a") }),
    await startNode(3, { handlers, run: run("b"), counts }),
  ];
  expect(await forward(a, b)).toBe("PEER_STARTING");
  expect(await forward(b, a)).toBe("PEER_UNREACHABLE");
  for (const [from, to] of [
    [a, b],
    [b, a],
  ] as const)
    expect(await from.network.call(to.id, "claim", claim, terms)).toEqual({ kind: "granted" });
  letIn.add(run("a"));
  expect([await forward(a, b), await forward(b, a)]).toEqual(["answered", "answered"]);
});

test("A process that does not say which it is counts, as those of older versions do", async () => {
  const counts: CountsAsNode = (_, other) => other === undefined;
  const [a, b] = [await startNode(2, { handlers }), await startNode(3, { handlers, run: run("b"), counts })];
  expect([await forward(a, b), await forward(b, a)]).toEqual(["answered", "answered"]);
});

test("isRunning() tells if the process that is meant answers, or stands still", async () => {
  const a = await startNode(2, { handlers, run: run("a") });
  const b = await startNode(3, { handlers, run: run("b") });
  const ask = (digit: string, address = b.address()): Promise<boolean> =>
    a.network.isRunning(b.id, { run: run(digit), step: 0, address });
  expect([await ask("b"), await ask("c")]).toEqual([true, false]);
  using silent = Bun.listen({ hostname: "127.0.0.3", port: 0, socket: { data() {} } });
  expect(await ask("b", `127.0.0.3:${silent.port}`)).toBe(true);
  await b.closeListener();
  expect(await ask("b")).toBe(false);
});
