/**
 * The numbers of one field in one group, for their percentiles. They are kept in short sorted runs, so that no sort takes long. When
 * the memory for runs is used up, further numbers are rounded and only counted.
 *
 * @module
 */

import { firstIndexWhere } from "../../core/bisect.ts";

/** Shared by the distributions of a count. */
export interface DistributionMemory {
  /** An estimate of what they take. */
  bytes: number;
  /** What full runs may still take. */
  freeRunBytes: number;
}

interface Run {
  /** Ascending. */
  readonly values: Float64Array;
  /** How many numbers there are up to and including each value. Undefined if each stands for one. */
  readonly ranks?: Float64Array;
}

/** A rounded number keeps 7 bits of its fraction, so it moves by less than this part of its size. */
export const roundingError = 0.004;
const fractionBits = 7;
const bucketsInOctave = 2 ** fractionBits;
/** The upper half of a double has 20 bits of the fraction. */
const droppedBits = 20 - fractionBits;
const usualRunLength = 2048;
const sealedRunShareMin = 1 / 8;
const emptyBytes = 160;
/** With the spare room of a growing array. */
const pendingBytes = 12;

const double = new DataView(new ArrayBuffer(8));

export class Distribution {
  readonly #memory: DistributionMemory;
  readonly #runLength: number;
  readonly #runs: Run[] = [];
  #pending: number[] = [];
  /** By sign and exponent: how often each rounded fraction has come. */
  #octaves: Map<number, Float64Array> | undefined;
  #size = 0;

  /** Each has up to `runLength` numbers that wait for their run, so many distributions need a small one. */
  constructor(memory: DistributionMemory, runLength = usualRunLength) {
    this.#memory = memory;
    this.#runLength = runLength;
    memory.bytes += emptyBytes;
  }

  get isExact(): boolean {
    return this.#octaves === undefined;
  }

  /** Takes a finite number. */
  add(value: number): void {
    const memory = this.#memory;
    this.#size += 1;
    memory.bytes += pendingBytes;
    if (this.#pending.push(value) < this.#runLength) return;
    const values = new Float64Array(this.#pending);
    this.#pending = [];
    memory.bytes -= this.#runLength * pendingBytes;
    this.#addRun({ values: values.byteLength <= memory.freeRunBytes ? values.sort() : values });
  }

  #addRun(run: Run): void {
    const memory = this.#memory;
    const { values } = run;
    if (values.byteLength <= memory.freeRunBytes) {
      this.#runs.push(run);
      memory.freeRunBytes -= values.byteLength;
      memory.bytes += values.byteLength;
    } else for (const each of values) this.#addRounded(each);
  }

  /** Takes over the numbers of one with the same memory, which must not be used afterwards. */
  absorb(other: Distribution): void {
    const memory = this.#memory;
    this.#size += other.#size - other.#pending.length;
    memory.bytes -= emptyBytes + other.#pending.length * pendingBytes;
    for (const value of other.#pending) this.add(value);
    for (const run of other.#runs) this.#runs.push(run);
    for (const [octave, counts] of other.#octaves ?? []) {
      const own = this.#countsOf(octave);
      for (const [fraction, count] of counts.entries()) own[fraction] = (own[fraction] ?? 0) + count;
      memory.bytes -= counts.byteLength;
    }
  }

  /** Sorts the numbers that wait for their run, unless they are few, so that `merge` need not copy them. */
  seal(): void {
    if (this.#pending.length < this.#runLength * sealedRunShareMin) return;
    const values = new Float64Array(this.#pending).sort();
    this.#runs.push({ values });
    this.#memory.bytes += values.byteLength - values.length * pendingBytes;
    this.#pending = [];
  }

  /** Adds the numbers of an exact one, which it leaves as it is. They share their runs. */
  merge(other: Distribution): void {
    for (const value of other.#pending) this.add(value);
    for (const run of other.#runs) {
      this.#size += run.values.length;
      this.#addRun(run);
    }
  }

  /** Interpolates between the two nearest numbers, as SQL's `percentile_cont` does. There must be a number. */
  percentile(percent: number): number {
    return this.#percentileIn(this.#allRuns(), percent);
  }

  /** Like `percentile`, with one sort for all. */
  percentiles(percents: readonly number[]): number[] {
    const runs = this.#allRuns();
    return percents.map((percent) => this.#percentileIn(runs, percent));
  }

  #allRuns(): Run[] {
    const runs = [...this.#runs, { values: new Float64Array(this.#pending).sort() }];
    if (this.#octaves !== undefined) runs.push(runOf(this.#octaves));
    return runs;
  }

  #percentileIn(runs: readonly Run[], percent: number): number {
    const hundredths = (this.#size - 1) * percent;
    const [index, weight] = [Math.floor(hundredths / 100), (hundredths % 100) / 100];
    const lower = valueAt(runs, index);
    const upper = weight === 0 ? lower : valueAt(runs, index + 1);
    if (lower === upper) return lower;
    // The last digits would be the noise of binary fractions.
    const between = Number((lower * (1 - weight) + upper * weight).toPrecision(15));
    return Math.min(Math.max(between, lower), upper);
  }

  #addRounded(value: number): void {
    double.setFloat64(0, value);
    const bucket = (double.getUint32(0) + 2 ** (droppedBits - 1)) >>> droppedBits;
    const counts = this.#countsOf(bucket >> fractionBits);
    counts[bucket % bucketsInOctave] = (counts[bucket % bucketsInOctave] ?? 0) + 1;
  }

  #countsOf(octave: number): Float64Array {
    this.#octaves ??= new Map();
    return this.#octaves.getOrInsertComputed(octave, () => {
      this.#memory.bytes += bucketsInOctave * Float64Array.BYTES_PER_ELEMENT;
      return new Float64Array(bucketsInOctave);
    });
  }
}

function runOf(octaves: ReadonlyMap<number, Float64Array>): Run {
  const buckets: { readonly value: number; readonly count: number }[] = [];
  double.setUint32(4, 0);
  for (const [octave, counts] of octaves)
    for (const [fraction, count] of counts.entries()) {
      if (count === 0) continue;
      double.setUint32(0, (octave * bucketsInOctave + fraction) << droppedBits);
      const value = Math.min(Math.max(double.getFloat64(0), -Number.MAX_VALUE), Number.MAX_VALUE);
      buckets.push({ value, count });
    }
  buckets.sort((a, b) => a.value - b.value);
  let rank = 0;
  return {
    values: Float64Array.from(buckets, ({ value }) => value),
    ranks: Float64Array.from(buckets, ({ count }) => (rank += count)),
  };
}

/** Returns the number that would be at `index` if the runs were merged. It halves the range in which that number lies. */
function valueAt(runs: readonly Run[], index: number): number {
  // The run of rounded numbers is never alone.
  if (runs.length === 1) return runs[0]?.values[index] ?? 0;
  let low = runs.reduce((least, { values }) => Math.min(least, values[0] ?? least), Infinity);
  let high = runs.reduce((most, { values }) => Math.max(most, values.at(-1) ?? most), -Infinity);
  while (low < high) {
    const mean = low / 2 + high / 2;
    const middle = mean < high ? mean : low;
    let [rank, below, above] = [0, low, high];
    for (const { values, ranks } of runs) {
      const end = firstIndexWhere(values.length, (at) => (values[at] ?? 0) > middle);
      rank += ranks?.[end - 1] ?? end;
      below = Math.max(below, values[end - 1] ?? below);
      above = Math.min(above, values[end] ?? above);
    }
    if (rank > index) high = below;
    else low = above;
  }
  return low;
}
