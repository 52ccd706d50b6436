import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { cardHeight, type Edge, layOut, pathsOf } from "../../console/why/layout.ts";
import type { LinkedEntry } from "../../src/client/why.ts";

function walkOf(context: string, links: readonly (readonly number[])[]): LinkedEntry[] {
  const unread = {
    time: undefined,
    lamport: undefined,
    erased: undefined,
    key: "",
    by: "",
    excerpt: "",
    hash: "",
  };
  return links.map((own, at) => ({
    ...unread,
    ...{ context, sequence: BigInt(at), state: "stored", depth: 0, more: false, links: [...own] },
  }));
}

/** Each entry but the first has one to three earlier ones that link to it. */
const graphs = fc
  .array(fc.array(fc.nat(), { minLength: 1, maxLength: 3 }), { maxLength: 30, size: "max" })
  .map((picks) => {
    const parents = [[], ...picks.map((own, at) => own.map((pick) => pick % (at + 1)))];
    return parents.map((_, parent) => parents.flatMap((own, child) => (own.includes(parent) ? [child] : [])));
  });

test("every link is an edge that leads down and passes no card, and no cards overlap", async () => {
  await fc.assert(
    fc.property(graphs, graphs, fc.integer({ min: 18, max: 70 }), (causes, effects, room) => {
      const walks = { causes: walkOf("causes", causes), effects: walkOf("effects", effects) };
      const { cards, edges, cardWidth, width, height } = layOut(walks, room);
      expect(cards).toHaveLength(causes.length + effects.length - 1);
      const name = ({ cause, effect }: Edge): string => `${cause.entry.sequence}>${effect.entry.sequence}`;
      expect(edges.map(name)).toEqual([
        ...causes.flatMap((own, effect) => own.map((cause) => `${cause}>${effect}`)),
        ...effects.flatMap((own, cause) => own.map((effect) => `${cause}>${effect}`)),
      ]);
      const outside = cards.filter(
        ({ x, y }) => !(x >= cardWidth / 2 && x <= width - cardWidth / 2 && y > 0 && y + cardHeight < height),
      );
      const covered = cards.filter((a) =>
        cards.some((b) => a !== b && a.y === b.y && Math.abs(a.x - b.x) < cardWidth),
      );
      const crossed = edges.filter(
        ({ cause, effect, lane }) =>
          cause.y >= effect.y ||
          cards.some(
            ({ row, x }) =>
              row > cause.row && row < effect.row && !(Math.abs((lane?.(row) ?? x) - x) > cardWidth / 2),
          ),
      );
      expect([outside.length, covered.length, crossed.length]).toEqual([0, 0, 0]);
      const shared = [...Map.groupBy(edges, ({ lane }) => lane)].filter(([lane]) => lane !== undefined);
      for (const [, group] of shared)
        expect([
          new Set(group.map(({ cause }) => cause)).size,
          new Set(group.map(({ effect }) => effect)).size,
        ]).toContain(1);
      expect(pathsOf(edges).lines).not.toMatch(/NaN|Infinity/);
    }),
    { numRuns: 60, seed: 36 },
  );
});

test.each([
  [
    "one entry has 199 links",
    Array.from({ length: 200 }, (_, at) => (at > 0 ? [] : Array.from({ length: 199 }, (_, to) => to + 1))),
  ],
  [
    "200 steps all name the task",
    Array.from({ length: 200 }, (_, at) => [...new Set([at + 1, 199])].filter(() => at < 199)),
  ],
])("the picture fits a phone if %s", (_, links) => {
  expect(layOut({ causes: walkOf("a", links), effects: walkOf("b", links) }, 21).width).toBe(21);
});

test.each([[[[1], [0]]], [[[1], [2], [1]]], [[[], []]]])("the links %j are refused", (links) => {
  expect(() => layOut({ causes: walkOf("a", links), effects: walkOf("b", [[]]) }, 60)).toThrow(
    "cannot be true",
  );
});
