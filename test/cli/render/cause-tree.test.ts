import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { levelsMax, treeLines } from "../../../src/cli/cause-tree.ts";
import type { LinkedEntry } from "../../../src/client/why.ts";

const time = "1970-01-01T00:00:00.000Z";
const unread = { time: undefined, key: "", excerpt: "" };

function entry(position: number, parts: Partial<LinkedEntry>): LinkedEntry {
  const place = { context: "c", sequence: BigInt(position + 1), depth: 1, links: [], more: false };
  const contents = { key: "k", time: new Date(0), lamport: 1n, by: "", excerpt: "text", hash: "" };
  return { ...place, ...contents, state: "stored", erased: undefined, ...parts };
}

function drawn(parts: readonly Partial<LinkedEntry>[]): string[] {
  const entries = parts.map((each, position) => entry(position, each));
  return [...treeLines(entries, "causes")].join("").trimEnd().split("\n");
}

test("every state is shown in words, and stored text stays text", () => {
  expect(
    drawn([
      { depth: 0, links: [1, 2, 3, 4, 5, 6, 7], more: true },
      { ...unread, state: "forbidden" },
      { ...unread, state: "missing" },
      { ...unread, state: "differs" },
      { ...unread, state: "unavailable" },
      { state: "erased", erased: { time, by: "ops", reason: "a\nb", record: 9 } },
      { state: "differs" },
      { context: "└─ x\u{202e}", key: "a\tb", by: "\u{1b}[2J", excerpt: "one\n└─ two" },
    ]),
  ).toEqual([
    `c@1\t${time}\tk\t-\ttext`,
    "├─ c@2\t(forbidden: this token may not read the context)",
    "├─ c@3\t(missing: the context has no entry with this sequence)",
    "├─ c@4\t(differs: the entry with this sequence has another hash than the link names)",
    "├─ c@5\t(unavailable: the entry cannot be read now)",
    `├─ c@6\t(erased ${time} by ops: a\\nb)`,
    `├─ c@7\t(differs: it names this cause with another hash)\t${time}\tk\t-\ttext`,
    `├─ "└─ x\\u{202e}@8"\t${time}\ta\\tb\t\\u{1b}[2J\tone\\n└─ two`,
    "└─ (more causes may follow: a bound was reached)",
  ]);
});

test("a chain of 10,000 has short lines, and few more than entries", () => {
  const lines = drawn(
    Array.from({ length: 10_000 }, (_, depth) => ({ depth, links: depth < 9999 ? [depth + 1] : [] })),
  );
  expect(lines.filter((line) => line.endsWith("text"))).toHaveLength(10_000);
  expect(lines.length).toBeLessThan(13_000);
  expect(Math.max(...lines.map(({ length }) => length))).toBeLessThan(3 * levelsMax + 50);
});

/** Returns the entries that can be reached from the first, with their distances. */
function walked(links: readonly (readonly number[])[]): Map<number, number> {
  const depths = new Map([[0, 0]]);
  for (const [position, depth] of depths)
    for (const next of links[position] ?? []) if (!depths.has(next)) depths.set(next, depth + 1);
  return depths;
}

test("the tree of any graph describes each entry once, and has exactly its links", async () => {
  const steps = fc.array(fc.uniqueArray(fc.integer({ min: 1, max: 3 }), { minLength: 1 }), {
    minLength: 1,
    maxLength: 80,
    size: "max",
  });
  await fc.assert(
    fc.property(steps, (graph) => {
      const links = graph.map((each, at) => each.map((step) => at + step).filter((to) => to < graph.length));
      const depths = walked(links);
      const lines = drawn(links.map((each, at) => ({ links: each, depth: depths.get(at) ?? -1 })));
      const [path, described, shown]: [number[], number[], string[]] = [[], [], []];
      for (const line of lines) {
        const [, indent = "", sequence, rest] = /^(.*?)c@(\d+)\t(.*)$/.exec(line) ?? [];
        if (sequence === undefined) continue;
        const [level, position] = [indent.length / 3, Number(sequence) - 1];
        if (level > 0) shown.push(`${path[level - 1]}>${position}`);
        path[level] = position;
        if (rest?.startsWith("(see"))
          expect(rest).toBe(described.includes(position) ? "(see above)" : "(see below)");
        if (rest?.startsWith(time)) described.push(position);
      }
      expect(described.toSorted((a, b) => a - b)).toEqual([...depths.keys()].toSorted((a, b) => a - b));
      const all = [...depths.keys()].flatMap((from) => (links[from] ?? []).map((to) => `${from}>${to}`));
      expect(shown.toSorted()).toEqual(all.toSorted());
    }),
    { numRuns: 50 },
  );
});
