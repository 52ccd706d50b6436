import type { IndexWrite } from "../indexes/index-writer.ts";

/** A rewrite that has been given up must not stop appends for long. */
const silenceMsMax = 10_000;

/** Keeps appends out of the pages of an index segment from when it is dropped until the segment that replaces it is published. */
export class SegmentHold {
  #untilMs = -Infinity;
  #isStaging = false;

  get isHeld(): boolean {
    return performance.now() < this.#untilMs;
  }

  /** The disk has no room for a rewritten segment beside the old one. */
  begin(): void {
    this.#untilMs = performance.now() + silenceMsMax;
    this.#isStaging = false;
  }

  note(write: IndexWrite): void {
    if (!this.isHeld) return;
    const isReplacing = write.kind === "stage" && write.purpose === "replacing";
    this.#isStaging ||= isReplacing;
    if (isReplacing || write.kind === "drop") this.#untilMs = performance.now() + silenceMsMax;
    else if (write.kind === "publish" && this.#isStaging) this.#untilMs = -Infinity;
  }
}
