/**
 * The bytes of a [b-tree page](https://www.sqlite.org/fileformat2.html#b_tree_pages) that SQLite does not read. It leaves copies of
 * rows there when it moves them to other pages, even with `secure_delete`.
 *
 * @module
 */

const kinds = { indexInterior: 2, tableInterior: 5, indexLeaf: 10, tableLeaf: 13 } as const;
const allKinds: readonly number[] = Object.values(kinds);
const zeros = Buffer.alloc(65_536);

/** Zeroes a range, and returns whether that changed it. */
export function zero(page: Buffer, from: number, to: number = page.length): boolean {
  if (isZero(page, from, to)) return false;
  page.fill(0, from, to);
  return true;
}

/** Pages outside b-trees begin with a page number, whose first byte is no kind below this: in files of less than 128 GiB. */
export const certainPagesMax = 2 ** 25;

export function hasTreeKind(page: Buffer): boolean {
  return allKinds.includes(page[0] ?? 0);
}

/** Zeroes the unused bytes of a b-tree page other than page 1. It is `unsound`, and stays, unless its parts add up exactly. */
export function zeroUnused(page: Buffer): "clean" | "changed" | "unsound" {
  const pointersAt = page[0] === kinds.indexLeaf || page[0] === kinds.tableLeaf ? 8 : 12;
  const gapAt = pointersAt + 2 * u16(page, 3);
  const contentAt = u16(page, 5) || 65_536;
  if (gapAt > contentAt || contentAt > page.length) return "unsound";
  if (u16(page, 1) === 0 && page[7] === 0 && isZero(page, gapAt, contentAt)) return "clean";
  const parts = freeBlocks(page);
  if (parts === undefined) return "unsound";
  for (let pointer = pointersAt; pointer < gapAt; pointer += 2) {
    const at = u16(page, pointer);
    const end = cellEnd(page, at);
    parts.push({ at, usedEnd: end, end });
  }
  parts.sort((a, b) => a.at - b.at);
  parts.push({ at: page.length, usedEnd: page.length, end: page.length });
  if (fragmentBytes(parts, contentAt) !== page[7]) return "unsound";
  let isChanged = false;
  let from = gapAt;
  for (const { at, usedEnd } of parts) {
    if (zero(page, from, at)) isChanged = true;
    from = usedEnd;
  }
  return isChanged ? "changed" : "clean";
}

/** A cell or a free block. */
interface Part {
  readonly at: number;
  readonly usedEnd: number;
  readonly end: number;
}

/** Returns how many bytes lie between sorted parts; undefined if two overlap. */
function fragmentBytes(parts: readonly Part[], contentAt: number): number | undefined {
  let bytes = 0;
  let from = contentAt;
  for (const { at, end } of parts) {
    if (at < from) return undefined;
    bytes += at - from;
    from = end;
  }
  return bytes;
}

/** Each begins with the place of the next one and its own length. */
function freeBlocks(page: Buffer): Part[] | undefined {
  const blocks: Part[] = [];
  for (let at = u16(page, 1); at !== 0; at = u16(page, at)) {
    const length = u16(page, at + 2);
    if (length < 4 || at < (blocks.at(-1)?.end ?? 0)) return undefined;
    blocks.push({ at, usedEnd: at + 4, end: at + length });
  }
  return blocks;
}

function cellEnd(page: Buffer, cellAt: number): number {
  const kind = page[0];
  if (kind === kinds.tableInterior) return varintEnd(page, cellAt + 4);
  let at = kind === kinds.indexInterior ? cellAt + 4 : cellAt;
  let payload = 0;
  for (const end = varintEnd(page, at); at < end; at += 1) payload = payload * 128 + ((page[at] ?? 0) & 127);
  if (kind === kinds.tableLeaf) at = varintEnd(page, at);
  const size = page.length;
  const most = kind === kinds.tableLeaf ? size - 35 : Math.floor(((size - 12) * 64) / 255) - 23;
  if (payload <= most) return Math.max(cellAt + 4, at + payload);
  // The rest is on overflow pages, the number of the first of which ends the cell.
  const least = Math.floor(((size - 12) * 32) / 255) - 23;
  const local = least + ((payload - least) % (size - 4));
  return at + (local <= most ? local : least) + 4;
}

function varintEnd(page: Buffer, at: number): number {
  let last = at;
  while (last < at + 8 && (page[last] ?? 0) >= 128) last += 1;
  return last + 1;
}

function u16(page: Buffer, at: number): number {
  return (page[at] ?? 0) * 256 + (page[at + 1] ?? 0);
}

function isZero(page: Buffer, from: number, to: number): boolean {
  return from >= to || page.compare(zeros, 0, to - from, from, to) === 0;
}
