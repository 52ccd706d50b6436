/**
 * The lines of a change to a file, from two texts or from a patch.
 *
 * @module
 */

export interface DiffLine {
  /** A `heading` names a file or a place in it. */
  readonly kind: "kept" | "added" | "removed" | "heading";
  readonly text: string;
}

/** Beyond this product of the changed line counts, all old lines are shown as replaced by all new ones. */
const comparisonsMax = 250_000;
const patchKinds: Readonly<Record<string, DiffLine["kind"]>> = { "+": "added", "-": "removed", " ": "kept" };

export function diffOf(before: string, after: string): DiffLine[] {
  // A final line end is a line of its own only if the change adds or removes it.
  const endAlike = [before, after].every((text) => text === "" || text.endsWith("\n"));
  const linesOf = (text: string): string[] =>
    text === "" ? [] : text.split("\n").slice(0, endAlike ? -1 : undefined);
  return diffOfLines(linesOf(before), linesOf(after));
}

export function diffOfLines(old: readonly string[], now: readonly string[]): DiffLine[] {
  const shorter = Math.min(old.length, now.length);
  let head = 0;
  while (head < shorter && old[head] === now[head]) head += 1;
  let tail = 0;
  while (head + tail < shorter && old.at(-1 - tail) === now.at(-1 - tail)) tail += 1;
  return [
    ...marked("kept", old.slice(0, head)),
    ...aligned(old.slice(head, old.length - tail), now.slice(head, now.length - tail)),
    ...marked("kept", old.slice(old.length - tail)),
  ];
}

/** Reads the format of `apply_patch`. */
export function linesOfPatch(patch: string): DiffLine[] {
  return patch
    .trimEnd()
    .split("\n")
    .filter((line) => !/^\*\*\* (?:Begin|End) Patch\s*$/.test(line))
    .map((line) => {
      const kind = patchKinds[line[0] ?? " "];
      return kind ? { kind, text: line.slice(1) } : { kind: "heading", text: line.replace(/^\*\*\* /, "") };
    });
}

/** Keeps a longest common subsequence. */
function aligned(old: readonly string[], now: readonly string[]): DiffLine[] {
  if (old.length * now.length > comparisonsMax) return [...marked("removed", old), ...marked("added", now)];
  const width = now.length + 1;
  const lengths = new Uint16Array((old.length + 1) * width);
  const common = (i: number, j: number): number => lengths[i * width + j] ?? 0;
  for (let i = old.length - 1; i >= 0; i -= 1)
    for (let j = now.length - 1; j >= 0; j -= 1)
      lengths[i * width + j] =
        old[i] === now[j] ? common(i + 1, j + 1) + 1 : Math.max(common(i + 1, j), common(i, j + 1));

  const lines: DiffLine[] = [];
  let [i, j] = [0, 0];
  while (i < old.length && j < now.length) {
    const change = common(i + 1, j) >= common(i, j + 1) ? "removed" : "added";
    const kind = old[i] === now[j] ? "kept" : change;
    lines.push({ kind, text: (kind === "added" ? now[j] : old[i]) ?? "" });
    if (kind !== "added") i += 1;
    if (kind !== "removed") j += 1;
  }
  return [...lines, ...marked("removed", old.slice(i)), ...marked("added", now.slice(j))];
}

function marked(kind: DiffLine["kind"], texts: readonly string[]): DiffLine[] {
  return texts.map((text) => ({ kind, text }));
}
