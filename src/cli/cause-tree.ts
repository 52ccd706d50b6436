/**
 * Draws the answer of a walk as a tree, with one line for each link.
 *
 * @module
 */

import type { LinkedEntry, LinkState } from "../client/why.ts";
import { erasedText, escapeText, row, textOrDash, wordText } from "./text.ts";

export type Direction = "causes" | "effects";

/** Entries below this level begin a tree of their own, so neither a line nor the stack grows with the length of a chain. */
export const levelsMax = 12;

/** Yields the lines. Each entry is described once, at its least distance from the first; other links to it only name it. */
export function* treeLines(entries: readonly LinkedEntry[], direction: Direction): Generator<string> {
  const [first] = entries;
  if (first === undefined) return;
  const described = new Set([first]);
  const roots = [first];

  function* branches(parent: LinkedEntry, indent: string, level: number): Generator<string> {
    const children = linksOf(parent).flatMap((position) => entries[position] ?? []);
    for (const [index, child] of children.entries()) {
      const isLast = index === children.length - 1 && !parent.more;
      const lead = `${indent}${isLast ? "└─ " : "├─ "}`;
      const isInferred = index >= parent.links.length;
      if (described.has(child) || child.depth !== parent.depth + 1) {
        yield row([
          lead + nameOf(child),
          ...marked([described.has(child) ? "(see above)" : "(see below)"], isInferred),
        ]);
        continue;
      }
      described.add(child);
      yield row([lead + nameOf(child), ...marked(cellsOf(child), isInferred)]);
      const inner = `${indent}${isLast ? "   " : "│  "}`;
      if (level < levelsMax || linksOf(child).length === 0) yield* branches(child, inner, level + 1);
      else {
        roots.push(child);
        yield `${inner}└─ (continued below)\n`;
      }
    }
    if (parent.more) yield `${indent}└─ (more ${direction} may follow: a bound was reached)\n`;
  }

  // `branches` adds roots while they are drawn.
  for (const root of roots) {
    yield root === first ? row([nameOf(root), ...cellsOf(root)]) : `\n${row([nameOf(root), "(continued)"])}`;
    yield* branches(root, "", 1);
  }
}

function linksOf({ links, inferred = [] }: LinkedEntry): number[] {
  return [...links, ...inferred];
}

/** The mark begins the column of the key, so the other columns keep their places. */
function marked(cells: readonly string[], isInferred: boolean): readonly string[] {
  const [time = "", key = "", ...rest] = cells;
  return isInferred ? [time, `(inferred) ${key}`.trimEnd(), ...rest] : cells;
}

function nameOf(entry: LinkedEntry): string {
  return wordText(`${entry.context}@${entry.sequence}`);
}

const stateWords: Readonly<Record<Exclude<LinkState, "stored" | "erased">, string>> = {
  forbidden: "(forbidden: this token may not read the context)",
  missing: "(missing: the context has no entry with this sequence)",
  differs: "(differs: the entry with this sequence has another hash than the link names)",
  unavailable: "(unavailable: the entry cannot be read now)",
};

/** A state stands in the column of the time, where no stored text can imitate it. */
function cellsOf({ state, time, key, by, excerpt, role, text, erased }: LinkedEntry): string[] {
  if (erased !== undefined) return [erasedText(erased)];
  if (time === undefined)
    return [stateWords[state === "stored" || state === "erased" ? "unavailable" : state]];
  const contents = [time.toISOString(), escapeText(role ?? key), textOrDash(by), escapeText(text ?? excerpt)];
  // Only an effect has contents in this state.
  return state === "differs" ? ["(differs: it names this cause with another hash)", ...contents] : contents;
}
