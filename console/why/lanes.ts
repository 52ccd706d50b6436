/**
 * Places the cards of one walk within their rows. A link that skips rows runs in a lane between the cards, and never behind one.
 * Lengths are in rem.
 *
 * @module
 */

import { type Links, mean } from "./layers.ts";

export const laneWidth = 0.75;
/** Between two cards. */
export const cardGap = 1;

/** All links in a lane have one end in common, so no line suggests a link that does not exist. */
export interface Lane {
  firstRow: number;
  lastRow: number;
  /** By row. */
  readonly xs: Map<number, number>;
}

/** `from` is the end that is nearer to the chosen entry. */
export interface Route {
  readonly from: number;
  readonly to: number;
  readonly lane: Lane | undefined;
}

export interface Side {
  readonly rows: readonly (readonly number[])[];
  /** By position. */
  readonly rowOf: ReadonlyMap<number, number>;
  readonly routes: readonly Route[];
  /** The lanes that pass each row. */
  readonly passing: readonly (readonly Lane[])[];
}

export function routed(links: Links, rows: Side["rows"]): Side {
  const rowOf = new Map(rows.flatMap((row, index) => row.map((at) => [at, index] as const)));
  const all = links.flatMap((children, from) =>
    children.map((to) => ({ from, to, first: (rowOf.get(from) ?? 0) + 1, last: (rowOf.get(to) ?? 0) - 1 })),
  );
  const long = all.filter(({ first, last }) => first <= last);
  const [leaving, arriving] = [Map.groupBy(long, ({ from }) => from), Map.groupBy(long, ({ to }) => to)];
  const lanes = new Map<string, Lane>();
  const routes = all.map(({ from, to, first, last }) => {
    if (first > last) return { from, to, lane: undefined };
    const fansOut = (leaving.get(from)?.length ?? 0) >= (arriving.get(to)?.length ?? 0);
    const name = fansOut ? `from ${from}` : `to ${to}`;
    const lane = lanes.get(name) ?? { firstRow: first, lastRow: last, xs: new Map<number, number>() };
    lane.firstRow = Math.min(lane.firstRow, first);
    lane.lastRow = Math.max(lane.lastRow, last);
    lanes.set(name, lane);
    return { from, to, lane };
  });
  const passing = rows.map((): Lane[] => []);
  for (const lane of lanes.values())
    for (let row = lane.firstRow; row <= lane.lastRow; row += 1) passing[row]?.push(lane);
  return { rows, rowOf, routes, passing };
}

interface Item {
  readonly wish: number;
  readonly width: number;
  /** A heavy item stays near its wish, and pushes light ones aside. */
  readonly weight: number;
  readonly put: (x: number) => void;
}

/** Returns the middle of each card by position, and fills in the lanes. */
export function placed(side: Side, cardWidth: number, width: number): Map<number, number> {
  const xs = new Map<number, number>();
  const into = Map.groupBy(side.routes, ({ to }) => to);
  const through = Map.groupBy(side.routes, ({ lane }) => lane);
  for (const [row, positions] of side.rows.entries()) {
    const before = ({ from, lane }: Route): number => lane?.xs.get(row - 1) ?? xs.get(from) ?? 0;
    const cards = positions.map((at, index) => ({
      // The small term puts a lane with the same wish into the middle of its cards.
      wish:
        (row === 0 ? width / 2 : mean(into.get(at)?.map(before))) +
        (index - positions.length / 2 + 0.75) / 1000,
      width: cardWidth + cardGap,
      weight: 1,
      put: (x: number) => xs.set(at, x),
    }));
    const lanes = (side.passing[row] ?? []).map((lane) => {
      const held = lane.xs.get(row - 1);
      const starting = (): Route[] => through.get(lane)?.filter(({ from }) => xs.has(from)) ?? [];
      return {
        wish: held ?? mean(starting().map(before)),
        width: laneWidth,
        weight: held === undefined ? 0.001 : 1000,
        put: (x: number) => lane.xs.set(row, x),
      };
    });
    spread([...cards, ...lanes], width);
  }
  return xs;
}

/** Puts items side by side, as near to their wishes as possible (isotonic regression by pooling adjacent violators). */
function spread(items: Item[], width: number): void {
  items.sort((a, b) => a.wish - b.wish);
  const pools: { shift: number; weight: number; count: number }[] = [];
  let used = 0;
  for (const item of items) {
    const pool = { shift: item.wish - used - item.width / 2, weight: item.weight, count: 1 };
    used += item.width;
    for (let last = pools.at(-1); last !== undefined && last.shift > pool.shift; last = pools.at(-1)) {
      pool.shift = (last.shift * last.weight + pool.shift * pool.weight) / (last.weight + pool.weight);
      pool.weight += last.weight;
      pool.count += last.count;
      pools.pop();
    }
    pools.push(pool);
  }
  let left = 0;
  for (const { shift, count } of pools)
    for (const item of items.splice(0, count)) {
      item.put(Math.max(0, Math.min(shift, width - used)) + left + item.width / 2);
      left += item.width;
    }
}
