/**
 * Compares a query with the records of one page of the search index. The module imports nothing, and its memory never grows.
 *
 * @module
 */

const dimensionsMax: i32 = 4096;
const pageBytesMax: i32 = 32 * 1024;
/** A record has at least 9 bytes. */
const recordsMax: i32 = pageBytesMax / 8;

/** The query's values in 16 bits each, and zeros after them. */
export const queryValues: usize = memory.data(2 * dimensionsMax, 16);
export const querySigns: usize = memory.data(dimensionsMax / 8, 16);
/** The last load of a record may reach 15 bytes beyond its end. Those are multiplied by the query's zeros. */
export const records: usize = memory.data(pageBytesMax + 16, 16);
/** For each record, its ordinal in 32 bits and its score as a double. */
export const ordinals: usize = memory.data(4 * recordsMax, 16);
export const scores: usize = memory.data(8 * recordsMax, 16);

/** A record is an ordinal, the sum of the squares of its values, and the values. Its score is the cosine similarity. */
export function cosines(count: i32, recordBytes: i32, querySquares: f64): void {
  for (let i = 0; i < count; i += 1) {
    const record = records + i * recordBytes;
    const product = ASC_FEATURE_SIMD
      ? dotInLanes(record + 8, recordBytes - 8)
      : dot(record + 8, recordBytes - 8);
    store<i32>(ordinals + 4 * i, load<i32>(record));
    store<f64>(scores + 8 * i, f64(product) / Math.sqrt(f64(load<i32>(record, 4)) * querySquares));
  }
}

/** A record is an ordinal and sign bits, in a multiple of 8 bytes. Its score is the number of bits that differ from the query's. */
export function distances(count: i32, recordBytes: i32): void {
  for (let i = 0; i < count; i += 1) {
    const record = records + i * recordBytes;
    let distance: i64 = 0;
    for (let at = 0; at < recordBytes - 4; at += 8)
      distance += popcnt<i64>(load<i64>(record + at, 4) ^ load<i64>(querySigns + at));
    store<i32>(ordinals + 4 * i, load<i32>(record));
    store<f64>(scores + 8 * i, f64(distance));
  }
}

function dot(values: usize, dimensions: i32): i32 {
  let sum = 0;
  for (let i = 0; i < dimensions; i += 1)
    sum += i32(load<i8>(values + i)) * i32(load<i16>(queryValues + 2 * i));
  return sum;
}

function dotInLanes(values: usize, dimensions: i32): i32 {
  let low = i32x4.splat(0);
  let high = i32x4.splat(0);
  for (let i = 0; i < dimensions; i += 16) {
    const query = queryValues + 2 * i;
    low = i32x4.add(low, i32x4.dot_i16x8_s(v128.load8x8_s(values + i), v128.load(query)));
    high = i32x4.add(high, i32x4.dot_i16x8_s(v128.load8x8_s(values + i, 8), v128.load(query, 16)));
  }
  const sums = i32x4.add(low, high);
  return (
    i32x4.extract_lane(sums, 0) +
    i32x4.extract_lane(sums, 1) +
    i32x4.extract_lane(sums, 2) +
    i32x4.extract_lane(sums, 3)
  );
}
