/** Erasing one conversation from a trace that another one shares. */

import { afterAll, expect, test } from "bun:test";
import { createLedgerClient } from "../../src/client/index.ts";
import { type PartList, partListType } from "../../src/client/split-value.ts";
import { send, spanIdOf } from "../console/recorded-traces.ts";
import { startServerProcess } from "../support/server-process.ts";
import { cli, traceContext, turnOf } from "./erasing.ts";

const server = await startServerProcess({ flags: ["--index", "none"] });
afterAll(() => server[Symbol.asyncDispose]());
const { url } = server;
const client = createLedgerClient({ url });

/** Stores a record as a large one is stored, with an entry of another writer after each of its entries. Returns its sequences. */
async function appendInParts(contextId: string, key: string, record: object): Promise<number[]> {
  const json = JSON.stringify(record);
  const pieces = [json.slice(0, 20), json.slice(20, 40), json.slice(40)];
  const list: PartList = { bytes: json.length, parts: pieces.length, partsKey: `parts:${key}` };
  const { receipts } = await client.appendBatch(contextId, [
    ...pieces.flatMap((payload, at) => [
      { key: list.partsKey, payload, metadata: { part: `${at + 1}` } },
      { key: "note", payload: "between" },
    ]),
    { key, payload: JSON.stringify(list), metadata: { "content-type": partListType } },
    { key: "note", payload: "between" },
  ]);
  return receipts.filter((_, at) => at % 2 === 0).map(({ sequence }) => Number(sequence));
}

test("records are erased once each, large ones with their parts first, and the neighbour's stay", async () => {
  const trace = traceContext("shared");
  const stored = async (): Promise<number[]> =>
    (await Array.fromAsync(client.get(trace)))
      .filter(({ erased, key }) => erased === undefined && key !== "note" && !key.endsWith("/erasure"))
      .map(({ sequence }) => Number(sequence));
  await send(url, turnOf({ trace: "shared", conversation: "kept", word: "wombatword" }));
  const neighbours = await stored();

  const turn = turnOf({ trace: "shared", conversation: "gone", word: "quokkaword" });
  await send(url, turn);
  const root = turn.find(({ name }) => name === "turn") ?? {};
  const { traceId, spanId, attributes, resource } = root;
  const span = {
    ...root,
    scope: {},
    spanId: spanIdOf(1),
    parentSpanId: spanId,
    attributes: { text: "quokkaword" },
  };
  const large = [
    await appendInParts(trace, "span", span),
    await appendInParts(trace, "log", {
      traceId,
      spanId,
      attributes,
      resource,
      scope: {},
      body: "quokkaword",
    }),
  ];

  const { code, out } = await cli(url, ["erase", "--conversation", "otel/shop/gone"]);
  expect(code).toBe(0);
  expect(await stored()).toEqual(neighbours);
  // Only the last entry of a large record leads to its parts, so an interrupted run must leave that one.
  const singles = Array.from(out.matchAll(/erased:? entry (\d+) of otel\/traces/g), ([, at]) => Number(at));
  for (const sequences of large) expect(singles.filter((at) => sequences.includes(at))).toEqual(sequences);
  expect(out).not.toContain("already erased");
});

test.each([false, true])(
  "a chat's turn below a job is erased with the chat; own turn too: %p",
  async (hasOwnTurn) => {
    const [chat, job] = [`chat-${hasOwnTurn}`, `job-${hasOwnTurn}`];
    if (hasOwnTurn) await send(url, turnOf({ trace: chat, conversation: chat, word: "numbatword" }));
    const trace = traceContext(job);
    const common = { traceId: trace.slice(-32), resource: { attributes: { "service.name": "shop" } } };
    const inner = { "gen_ai.operation.name": "invoke_agent", "gen_ai.conversation.id": chat };
    await send(url, [
      { ...common, spanId: spanIdOf(1), name: "bilbyword", attributes: { "session.id": job } },
      { ...common, spanId: spanIdOf(2), parentSpanId: spanIdOf(1), name: "numbatword", attributes: inner },
      { ...common, spanId: spanIdOf(3), parentSpanId: spanIdOf(2), name: "numbatword", attributes: {} },
    ]);
    expect((await cli(url, ["erase", "--conversation", `otel/shop/${chat}`])).code).toBe(0);
    expect((await cli(url, ["dump", trace])).out.match(/\w+word/g)).toEqual(["bilbyword"]);
  },
);
