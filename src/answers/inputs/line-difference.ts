export interface DifferenceLine {
  readonly kind: "same" | "added" | "removed";
  readonly text: string;
}

/** Beyond so many added and removed lines, or so many comparisons, all from the first change to the last count as replaced. */
const editsMax = 2000;
const comparisonsMax = 10_000_000;
/** The rest of a longer text counts as one line. */
const linesMax = 100_000;

/** Returns all lines of both texts, with as many as possible marked as the same. */
export function lineDifference(before: string, after: string): DifferenceLine[] {
  const [old, fresh] = [linesOf(before), linesOf(after)];
  const shorter = Math.min(old.length, fresh.length);
  let [head, tail] = [0, 0];
  while (head < shorter && old[head] === fresh[head]) head += 1;
  while (head + tail < shorter && old.at(-1 - tail) === fresh.at(-1 - tail)) tail += 1;
  return [
    ...marked("same", old.slice(0, head)),
    ...aligned(old.slice(head, old.length - tail), fresh.slice(head, fresh.length - tail)),
    ...marked("same", old.slice(old.length - tail)),
  ];
}

function linesOf(text: string): string[] {
  if (text === "") return [];
  const lines = text.split("\n", linesMax);
  const restAt = lines.reduce((sum, line) => sum + line.length + 1, 0);
  return restAt > text.length ? lines : [...lines, text.slice(restAt)];
}

function marked(kind: DifferenceLine["kind"], lines: readonly string[]): DifferenceLine[] {
  return lines.map((text) => ({ kind, text }));
}

/** Myers' algorithm. `reaches[edits][removals]` is the number of old lines that the furthest path with those edits has passed. */
function aligned(old: readonly string[], fresh: readonly string[]): DifferenceLine[] {
  const reaches: Int32Array[] = [];
  let comparisons = 0;
  for (let edits = 0; edits <= editsMax && comparisons <= comparisonsMax; edits += 1) {
    const reach = new Int32Array(edits + 1);
    reaches.push(reach);
    for (let removals = 0; removals <= edits; removals += 1) {
      const start = lastEditOf(reaches[edits - 1], removals).row;
      const shift = edits - 2 * removals;
      let row = start;
      while (row < old.length && old[row] === fresh[row + shift]) row += 1;
      reach[removals] = row;
      comparisons += row - start + 1;
      if (row === old.length && row + shift === fresh.length) return pathOf(old, fresh, reaches, removals);
    }
  }
  return [...marked("removed", old), ...marked("added", fresh)];
}

/** `row` is the number of old lines that the path has passed after that edit. */
function lastEditOf(before: Int32Array | undefined, removals: number): { isRemoval: boolean; row: number } {
  if (before === undefined) return { isRemoval: false, row: 0 };
  const [byRemoval, byAddition] = [(before[removals - 1] ?? -2) + 1, before[removals] ?? -1];
  return { isRemoval: byRemoval > byAddition, row: Math.max(byRemoval, byAddition) };
}

function pathOf(
  old: readonly string[],
  fresh: readonly string[],
  reaches: readonly Int32Array[],
  allRemovals: number,
): DifferenceLine[] {
  const runs: DifferenceLine[][] = [];
  for (let edits = reaches.length - 1, removals = allRemovals; edits >= 0; edits -= 1) {
    const { isRemoval, row } = lastEditOf(reaches[edits - 1], removals);
    runs.push(marked("same", old.slice(row, reaches[edits]?.[removals])));
    const column = row + edits - 2 * removals;
    if (isRemoval) runs.push(marked("removed", old.slice(row - 1, row)));
    else if (edits > 0) runs.push(marked("added", fresh.slice(column - 1, column)));
    if (isRemoval) removals -= 1;
  }
  return runs.reverse().flat();
}
