/**
 * One picture of two walks: causes above the chosen entry, effects below. Lengths are in rem.
 *
 * @module
 */

import type { LinkedEntry } from "../../src/client/why.ts";
import { cardGap, type Lane, laneWidth, placed, routed, type Side } from "./lanes.ts";
import { rowsOf } from "./layers.ts";

export const cardHeight = 6.25;
const rowGap = 2.75;
const margin = 1.25;
const cardWidthMin = 17.5;
const cardWidthMax = 28;
const arrowLength = 0.45;

export type Direction = "causes" | "effects";
export type Walks = Readonly<Record<Direction, readonly LinkedEntry[]>>;

export interface Card {
  readonly id: string;
  readonly entry: LinkedEntry;
  readonly side: Direction | "chosen";
  /** The directions in which a bound has cut off links. */
  readonly more: readonly Direction[];
  readonly row: number;
  /** The middle of the upper border. */
  readonly x: number;
  readonly y: number;
  readonly causes: Edge[];
  readonly effects: Edge[];
}

export interface Edge {
  readonly cause: Card;
  readonly effect: Card;
  /** True if no author has named the link. */
  readonly isInferred: boolean;
  /** Missing between adjacent rows. Returns where the edge passes a row. */
  readonly lane: ((row: number) => number) | undefined;
}

export interface Layout {
  readonly width: number;
  readonly height: number;
  readonly cardWidth: number;
  /** In reading order. */
  readonly cards: readonly Card[];
  readonly edges: readonly Edge[];
}

/** The picture is wider than `room` only if its lanes leave too little for the cards. */
export function layOut(walks: Walks, room: number): Layout {
  const columns = Math.max(1, Math.floor((room - 2 * laneWidth) / (cardWidthMin + cardGap + 1)));
  const sideOf = (entries: readonly LinkedEntry[]): Side => {
    const links = entries.map(linksOf);
    return routed(links, rowsOf(links, columns));
  };
  const sides = { causes: sideOf(walks.causes), effects: sideOf(walks.effects) };
  const needs = [sides.causes, sides.effects].flatMap(({ rows, passing }) =>
    rows.map(({ length }, row) => ({ cards: length, lanes: (passing[row]?.length ?? 0) * laneWidth })),
  );
  const fitting = needs.map(({ cards, lanes }) => (room - lanes) / cards - cardGap);
  const cardWidth = Math.max(cardWidthMin, Math.min(cardWidthMax, ...fitting));
  const width = Math.max(room, ...needs.map(({ cards, lanes }) => cards * (cardWidth + cardGap) + lanes));
  const chosenRow = sides.causes.rows.length - 1;

  const cards: Card[] = [];
  const edges: Edge[] = [];
  for (const direction of ["causes", "effects"] as const) {
    const side = sides[direction];
    const sign = direction === "causes" ? -1 : 1;
    const xs = placed(side, cardWidth, width);
    const own = walks[direction].map((entry, at): Card => {
      if (at === 0 && cards[0] !== undefined) return cards[0];
      const row = chosenRow + sign * (side.rowOf.get(at) ?? 0);
      const directions = at === 0 ? (["causes", "effects"] as const) : [direction];
      return {
        id: `${direction}-${at}`,
        entry,
        side: at === 0 ? "chosen" : direction,
        more: directions.filter((each) => walks[each][at]?.more),
        row,
        x: xs.get(at) ?? 0,
        y: topOf(row),
        causes: [],
        effects: [],
      };
    });
    cards.push(...own.slice(cards.length === 0 ? 0 : 1));
    const lanes = new Map<Lane | undefined, Edge["lane"]>();
    for (const lane of new Set(side.passing.flat()))
      lanes.set(lane, (row) => lane.xs.get(sign * (row - chosenRow)) ?? 0);
    for (const { from, to, lane } of side.routes) {
      const [cause, effect] = direction === "causes" ? [own[to], own[from]] : [own[from], own[to]];
      if (cause === undefined || effect === undefined) continue;
      const isInferred = walks[direction][from]?.links.includes(to) !== true;
      const edge = { cause, effect, isInferred, lane: lanes.get(lane) };
      cause.effects.push(edge);
      effect.causes.push(edge);
      edges.push(edge);
    }
  }
  cards.sort((a, b) => a.row - b.row || a.x - b.x);
  const height = topOf(chosenRow + sides.effects.rows.length - 1) + cardHeight + margin;
  return { width, height, cardWidth, cards, edges };
}

export function linksOf({ links, inferred = [] }: LinkedEntry): number[] {
  return [...links, ...inferred];
}

function topOf(row: number): number {
  return margin + row * (cardHeight + rowGap);
}

/** Returns the SVG paths of edges and of their arrowheads. A lane is drawn once, however many edges share it. */
export function pathsOf(edges: readonly Edge[]): { lines: string; arrows: string } {
  const lines = new Set<string>();
  const arrows = new Set<string>();
  for (const [lane, group] of Map.groupBy(edges, (edge) => edge.lane)) {
    let [first, last] = [Infinity, -Infinity];
    for (const { cause, effect } of group) {
      if (lane !== undefined) lines.add(curve(cause.x, lane(cause.row + 1), cause.row, 0, 0.4));
      lines.add(
        curve(lane?.(effect.row - 1) ?? cause.x, effect.x, effect.row - 1, lane === undefined ? 0 : 0.55),
      );
      arrows.add(`M${point(effect.x, effect.y)}l-.3 ${-arrowLength}h.6z`);
      [first, last] = [Math.min(first, cause.row + 1), Math.max(last, effect.row - 1)];
    }
    for (let row = first; lane !== undefined && row <= last; row += 1) {
      lines.add(`M${point(lane(row), topOf(row))}v${cardHeight}`);
      if (row < last) lines.add(curve(lane(row), lane(row + 1), row));
    }
  }
  return { lines: [...lines].join(""), arrows: [...arrows].join("") };
}

/** Crosses the gap below a row, and bends between two fractions of it. Edges enter lanes high and leave them low, so that they do not seem to join. */
function curve(fromX: number, toX: number, row: number, from = 0, to = 1): string {
  const [top, span] = [topOf(row) + cardHeight, rowGap - arrowLength];
  const [start, end] = [top + from * span, top + to * span];
  const bend = `C${point(fromX, end)} ${point(toX, start)} ${point(toX, end)}`;
  return `M${point(fromX, top)}L${point(fromX, start)}${bend}V${topOf(row + 1)}`;
}

function point(x: number, y: number): string {
  return `${x.toFixed(2)} ${y.toFixed(2)}`;
}
