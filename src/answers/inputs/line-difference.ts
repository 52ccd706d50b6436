export interface DifferenceLine {
  readonly kind: "same" | "added" | "removed";
  readonly text: string;
}

/** Beyond so many pairs of differing lines, all of them count as replaced. */
const pairsMax = 1_000_000;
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

/** Follows the longest common subsequence. */
function aligned(old: readonly string[], fresh: readonly string[]): DifferenceLine[] {
  if (old.length * fresh.length > pairsMax) return [...marked("removed", old), ...marked("added", fresh)];
  const width = fresh.length + 1;
  const common = new Uint16Array((old.length + 1) * width);
  const commonFrom = (row: number, column: number): number => common[row * width + column] ?? 0;
  for (let row = old.length - 1; row >= 0; row -= 1)
    for (let column = fresh.length - 1; column >= 0; column -= 1)
      common[row * width + column] =
        old[row] === fresh[column]
          ? commonFrom(row + 1, column + 1) + 1
          : Math.max(commonFrom(row + 1, column), commonFrom(row, column + 1));
  const lines: DifferenceLine[] = [];
  let [row, column] = [0, 0];
  while (row < old.length && column < fresh.length) {
    const isSame = old[row] === fresh[column];
    const kind = isSame
      ? "same"
      : commonFrom(row + 1, column) >= commonFrom(row, column + 1)
        ? "removed"
        : "added";
    lines.push({ kind, text: (kind === "added" ? fresh[column] : old[row]) ?? "" });
    if (kind !== "added") row += 1;
    if (kind !== "removed") column += 1;
  }
  return [...lines, ...marked("removed", old.slice(row)), ...marked("added", fresh.slice(column))];
}
