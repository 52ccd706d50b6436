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
const placesPerOrigin = originBytes / Float64Array.BYTES_PER_ELEMENT;
/** Every table has a free place, at which a search ends. */
const noTable = new Float64Array(1);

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
    const table = this.#tables[tableIndexOf(origin)] ?? noTable;
    return table[placeOf(table, origin)] === origin;
  }

  /** Grows once for so many origins in all, instead of many times on the way. */
  makeRoom(origins: number): void {
    const places = Math.ceil((origins / tableCount) * placesPerOrigin);
    for (const [index, table] of this.#tables.entries()) {
      if (table.length >= places) continue;
      this.#tables[index] = grown(table, places);
      this.#isOwn[index] = 1;
    }
  }

  /** Returns false if it has the origin already. */
  add(origin: number): boolean {
    const index = tableIndexOf(origin);
    let table = this.#tables[index] ?? noTable;
    let place = placeOf(table, origin);
    if (table[place] === origin) return false;
    const size = (this.#sizes[index] ?? 0) + 1;
    const isFull = size > loadMax * table.length;
    if (isFull || this.#isOwn[index] === 0) {
      table = isFull ? grown(table) : table.slice();
      place = placeOf(table, origin);
      this.#tables[index] = table;
      this.#isOwn[index] = 1;
    }
    table[place] = origin;
    this.#sizes[index] = size;
    this.size += 1;
    return true;
  }
}

/** Returns 31 bits. */
function hashOf(origin: number): number {
  double[0] = origin;
  return ((halves[0] ?? 0) ^ (halves[1] ?? 0)) & 0x7fff_ffff;
}

function tableIndexOf(origin: number): number {
  return hashOf(origin) & (tableCount - 1);
}

/**
 * Returns the place of the origin, or the free one where it belongs. Places are in the order of the hashes, so a table is written
 * from its beginning to its end when it grows.
 */
function placeOf(table: Float64Array, origin: number): number {
  let place = ((hashOf(origin) / 2 ** 31) * table.length) | 0;
  while (table[place] !== 0 && table[place] !== origin) place = place + 1 === table.length ? 0 : place + 1;
  return place;
}

function grown(table: Float64Array, places = Math.ceil(growth * table.length)): Float64Array {
  const larger = new Float64Array(Math.max(placesMin, places));
  for (let place = 0; place < table.length; place += 1) {
    const origin = table[place] ?? 0;
    if (origin !== 0) larger[placeOf(larger, origin)] = origin;
  }
  return larger;
}
