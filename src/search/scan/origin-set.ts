/**
 * A set of the origins of steps. It consists of many small hash tables, so that no growth or copy takes long.
 *
 * @module
 */

/** On average, with the free places of the tables. */
export const originBytes = 12;

const tableCount = 256;
const placesMin = 8;
const loadMax = 0.8;
const growth = 1.5;
const noTable = new Float64Array(0);

const double = new Float64Array(1);
const halves = new Int32Array(double.buffer);

export class OriginSet {
  size: number;
  /** A free place has 0, which is no origin. */
  readonly #tables: Float64Array[];
  readonly #sizes: Uint32Array;
  /** 1 for each table that is not shared with the earlier set. */
  readonly #isOwn = new Uint8Array(tableCount);

  /** Begins with the origins of `earlier`, which it does not change. */
  constructor(earlier?: OriginSet) {
    this.size = earlier?.size ?? 0;
    this.#tables =
      earlier === undefined ? Array.from({ length: tableCount }, () => noTable) : [...earlier.#tables];
    this.#sizes = earlier === undefined ? new Uint32Array(tableCount) : earlier.#sizes.slice();
  }

  has(origin: number): boolean {
    const table = this.#tables[hashOf(origin) % tableCount] ?? noTable;
    return table.length > 0 && table[placeOf(table, origin)] === origin;
  }

  /** Takes an origin that it does not have. */
  add(origin: number): void {
    const index = hashOf(origin) % tableCount;
    const size = (this.#sizes[index] ?? 0) + 1;
    let table = this.#tables[index] ?? noTable;
    if (size > loadMax * table.length) table = grown(table);
    else if (this.#isOwn[index] === 0) table = table.slice();
    table[placeOf(table, origin)] = origin;
    this.#tables[index] = table;
    this.#sizes[index] = size;
    this.#isOwn[index] = 1;
    this.size += 1;
  }
}

function hashOf(origin: number): number {
  double[0] = origin;
  return ((halves[0] ?? 0) ^ (halves[1] ?? 0)) & 0x7fff_ffff;
}

/** Returns the place of the origin, or the free one where it belongs. */
function placeOf(table: Float64Array, origin: number): number {
  let place = (hashOf(origin) >> 8) % table.length;
  while (table[place] !== 0 && table[place] !== origin) place = place + 1 === table.length ? 0 : place + 1;
  return place;
}

function grown(table: Float64Array): Float64Array {
  const larger = new Float64Array(Math.max(placesMin, Math.ceil(growth * table.length)));
  for (let place = 0; place < table.length; place += 1) {
    const origin = table[place] ?? 0;
    if (origin !== 0) larger[placeOf(larger, origin)] = origin;
  }
  return larger;
}
