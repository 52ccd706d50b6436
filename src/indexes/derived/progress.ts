/**
 * How far an index has come, for the log, the metrics and `/readyz`.
 *
 * @module
 */

import type { IndexSnapshot } from "./derived-index.ts";
import type { IndexParts } from "./index-parts.ts";
import type { SegmentInfo } from "./segments.ts";

export interface IndexReading {
  /** `catching-up` if the lag is more than a few seconds of work. */
  readonly state: "off" | "current" | "catching-up";
  /** Positions of the commit order that the index has not reached, and entries of outdated segments. */
  readonly lag: number;
  /** Of all positions, rounded down. */
  readonly percent: number;
  readonly entries: number;
  readonly bytes: number;
  readonly segments: number;
}

const catchingUpFrom = 20_000;
const logEveryMs = 30_000;

export class Progress {
  readonly #parts: IndexParts;
  readonly #isOutdated: (segment: SegmentInfo) => boolean;
  #reading: IndexReading | undefined;
  /** Set from the first line about a backlog until the last. */
  #loggedMs: number | undefined;

  constructor(parts: IndexParts, isOutdated: (segment: SegmentInfo) => boolean = () => false) {
    this.#isOutdated = isOutdated;
    this.#parts = parts;
  }

  /** Undefined before the first snapshot. */
  get reading(): IndexReading | undefined {
    return this.#reading;
  }

  note({ usable, order }: IndexSnapshot): void {
    const { definition, name: index, clock, log } = this.#parts;
    const { position = 0, segments = [] } = usable ?? {};
    const isOff = (usable?.definition ?? definition).patterns.length === 0;
    const outdated = segments.filter(this.#isOutdated).reduce((sum, { entries }) => sum + entries, 0);
    const lag = isOff ? 0 : order.end - position + outdated;
    const reading: IndexReading = {
      state: isOff ? "off" : lag >= catchingUpFrom ? "catching-up" : "current",
      lag,
      percent: lag === 0 ? 100 : Math.floor((100 * (order.end - lag)) / order.end),
      entries: segments.reduce((sum, { entries, holes = 0 }) => sum + entries - holes, 0),
      bytes: segments.reduce((sum, { bytes }) => sum + bytes, 0),
      segments: segments.length,
    };
    this.#reading = reading;
    const nowMs = clock.monotonicMs();
    if (reading.state === "catching-up" && nowMs - (this.#loggedMs ?? -Infinity) >= logEveryMs) {
      log.info("an index is catching up in the background", { index, percent: reading.percent, lag });
      this.#loggedMs = nowMs;
    } else if (lag < catchingUpFrom / 4 && this.#loggedMs !== undefined) {
      if (!isOff)
        log.info("an index has caught up", { index, entries: reading.entries, bytes: reading.bytes });
      this.#loggedMs = undefined;
    }
  }
}
