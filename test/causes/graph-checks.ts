/** Checks of causes that hold for one server, for servers on one database and for a cluster. */

import { expect } from "bun:test";
import * as fc from "fast-check";
import type { LedgerClient, LedgerEntry, WhyResult } from "../../src/client/index.ts";
import { isReleaseTier } from "../support/release-tier.ts";

/** An entry of a graph. Its causes and its server are chosen by these numbers, modulo how many there are. */
const step = fc.record({
  context: fc.nat(5),
  server: fc.nat(5),
  causes: fc.array(fc.nat(), { maxLength: 4 }),
  receivedLamport: fc.oneof(fc.constant(0n), fc.bigInt(0n, 1000n)),
  isBatch: fc.boolean(),
});
type Step = typeof step extends fc.Arbitrary<infer Value> ? Value : never;

/** By `context@sequence`, the entries that each has a link to. */
type Links = Map<string, string[]>;

const numRuns = process.env["CONVERGE_LEDGER_TEST_LONG"] === "1" ? 50 : isReleaseTier ? 3 : 1;

/** Appends random graphs through all clients, erases one entry of each, and compares every walk with the graph. */
export async function expectWalksAgreeWithGraphs(clients: readonly LedgerClient[]): Promise<void> {
  let run = 0;
  const steps = fc.array(step, { minLength: 12, maxLength: 24 });
  const property = fc.property(steps, fc.nat(), async (given, erasedAt) => {
    const causes = await appendGraph(clients, `graph/${(run += 1)}/`, given);
    const names = [...causes.keys()];
    await expectLamportOrder(pick(clients, run), causes);
    await expectWalks(clients, causes, names);
    const erased = pick(names, erasedAt);
    const [context = "", sequence] = erased.split("@");
    await pick(clients, run).erase(context, Number(sequence), { reason: "test" });
    await expectWalks(clients, causes.set(erased, []), [...names.slice(0, 2), erased, ...names.slice(-2)]);
    expect((await pick(clients, run + 1).why(erased)).entries).toMatchObject([
      { state: "erased", excerpt: "" },
    ]);
  });
  await fc.assert(property, { numRuns, endOnFailure: true });
  await expectRetriesAreDuplicates(clients);
}

/** The retries name another hash than the cause has, as after a restore. */
async function expectRetriesAreDuplicates(clients: readonly LedgerClient[]): Promise<void> {
  const fact = await pick(clients, 0).append("retried/facts", "fact", "true");
  await pick(clients, 0).append("retried/plans", "plan", "act", { causes: [fact], idempotencyKey: "once" });
  const causes = [{ context: "retried/facts", sequence: 1, contentHash: new Uint8Array(32) }];
  for (const client of clients)
    expect(
      await client.append("retried/plans", "plan", "act", { causes, idempotencyKey: "once" }),
    ).toMatchObject({ duplicate: true });
}

async function appendGraph(
  clients: readonly LedgerClient[],
  prefix: string,
  steps: readonly Step[],
): Promise<Links> {
  const links: Links = new Map();
  for (const { context, server, causes: picks, receivedLamport, isBatch } of steps) {
    const earlier = [...links.keys()];
    const causes = earlier.length === 0 ? [] : [...new Set(picks.map((at) => pick(earlier, at)))];
    const entry = { key: "step", payload: "text", causes, receivedLamport, idempotencyKey: `${links.size}` };
    const send = async (client: LedgerClient): Promise<{ sequence: bigint; duplicate: boolean }> => {
      if (isBatch) return pick((await client.appendBatch(prefix + context, [entry])).receipts, 0);
      const answer = await client.append(prefix + context, entry);
      return { sequence: answer.entry.sequence, duplicate: answer.duplicate };
    };
    const { sequence } = await send(pick(clients, server));
    expect(await send(pick(clients, server + 1))).toMatchObject({ sequence, duplicate: true });
    links.set(`${prefix}${context}@${sequence}`, causes);
  }
  return links;
}

async function expectLamportOrder(client: LedgerClient, causes: Links): Promise<void> {
  const entries = new Map<string, LedgerEntry>();
  for (const context of new Set([...causes.keys()].map((name) => name.split("@")[0] ?? "")))
    for await (const entry of client.get(context)) entries.set(`${context}@${entry.sequence}`, entry);
  for (const [name, named] of causes)
    for (const cause of named)
      expect(entries.get(cause)?.lamport).toBeLessThan(entries.get(name)?.lamport ?? 0n);
}

async function expectWalks(
  clients: readonly LedgerClient[],
  causes: Links,
  names: readonly string[],
): Promise<void> {
  const effects: Links = new Map([...causes.keys()].map((name) => [name, []]));
  for (const [name, named] of causes) for (const cause of named) effects.get(cause)?.push(name);
  for (const [at, name] of names.entries()) {
    expect(graphOf(await pick(clients, at).why(name))).toEqual(reachable(causes, name));
    expect(graphOf(await pick(clients, at + 1).why(name, { effects: true }))).toEqual(
      reachable(effects, name),
    );
  }
}

type Graph = Map<string, { readonly depth: number; readonly links: readonly string[] }>;

function graphOf({ entries, gaps }: WhyResult): Graph {
  const names = entries.map(({ context, sequence }) => `${context}@${sequence}`);
  expect({ gaps, distinct: new Set(names).size }).toEqual({ gaps: [], distinct: names.length });
  return new Map(
    entries.map(({ depth, links }, at) => [
      pick(names, at),
      { depth, links: links.map((to) => pick(names, to)).toSorted() },
    ]),
  );
}

function reachable(all: Links, first: string): Graph {
  const linksOf = (name: string): string[] => all.get(name)?.toSorted() ?? [];
  const graph: Graph = new Map([[first, { depth: 0, links: linksOf(first) }]]);
  for (const { depth, links } of graph.values())
    for (const name of links)
      if (!graph.has(name)) graph.set(name, { depth: depth + 1, links: linksOf(name) });
  return graph;
}

function pick<Item>(items: readonly Item[], at: number): Item {
  const item = items[at % items.length];
  if (item === undefined) throw new Error("there is nothing to pick");
  return item;
}
