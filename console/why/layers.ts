/**
 * Arranges the entries of one walk in rows, from the chosen entry outwards, so that every link leads to a later row.
 *
 * @module
 */

/** For each entry of a walk, the positions of the entries that it links to. The chosen entry is at position 0. */
export type Links = readonly (readonly number[])[];

/** Returns the positions in each row. A layer with more than `columns` entries takes several rows. Throws if links form a cycle. */
export function rowsOf(links: Links, columns: number): number[][] {
  const parents = links.map((): number[] => []);
  for (const [parent, children] of links.entries())
    for (const child of children) parents[child]?.push(parent);
  const waiting = parents.map(({ length }) => length);
  /** From 0 at the left of a layer to 1 at its right. */
  const places = new Map<number, number>();
  const rows: number[][] = [];
  for (let layer = waiting[0] === 0 ? [0] : []; layer.length > 0;) {
    const wishes = new Map(layer.map((at) => [at, mean(parents[at]?.map((each) => places.get(each) ?? 0))]));
    layer.sort((a, b) => (wishes.get(a) ?? 0) - (wishes.get(b) ?? 0));
    for (const [index, at] of layer.entries()) places.set(at, (index + 0.5) / layer.length);
    const perRow = Math.ceil(layer.length / Math.ceil(layer.length / columns));
    for (let index = 0; index < layer.length; index += perRow) rows.push(layer.slice(index, index + perRow));
    layer = layer
      .flatMap((at) => links[at] ?? [])
      .filter((child) => (waiting[child] = (waiting[child] ?? 0) - 1) === 0);
  }
  if (places.size !== links.length)
    throw new Error("The server's answer cannot be true: its links form a cycle, or leave an entry out.");
  return rows;
}

export function mean(values: readonly number[] = []): number {
  return values.reduce((sum, value) => sum + value, 0) / Math.max(1, values.length);
}
