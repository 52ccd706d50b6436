import { encodeUtf8 } from "../core/utf8.ts";
import type { Sink } from "./cli-io.ts";
import { countText, sizeText } from "./text.ts";

/** Sent as bytes, because texts have no control characters under --json. */
const clearLine = "\r\u{1b}[K";
const redrawMs = 100;
const quietMs = 500;
const barWidth = 24;

/** One line of a terminal that is drawn again and again; on anything else, and in the first moment, nothing is. */
export class BarLine {
  protected readonly sink: Sink;
  readonly #startedAt = performance.now();
  #drawnAt = this.#startedAt;
  #visible = false;

  constructor(sink: Sink) {
    this.sink = sink;
  }

  /** `text` gets the seconds since the beginning. */
  async draw(text: (seconds: number) => string): Promise<void> {
    if (!this.sink.isTerminal) return;
    const now = performance.now();
    if (now - this.#startedAt < quietMs || now - this.#drawnAt < redrawMs) return;
    this.#drawnAt = now;
    this.#visible = true;
    await this.sink.write(encodeUtf8(`${clearLine}${text((now - this.#startedAt) / 1000)}`));
  }

  async clear(): Promise<void> {
    if (this.#visible) await this.sink.write(encodeUtf8(clearLine));
    this.#visible = false;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.clear();
  }
}

/** Returns a bar that is filled as far as `part` says, which is 1 at the end, with its percentage. */
function bar(part: number): string {
  const bounded = Math.min(1, part);
  const filled = Math.round(bounded * barWidth);
  return `[${"#".repeat(filled)}${"-".repeat(barWidth - filled)}] ${Math.floor(bounded * 100)}%`;
}

/** Shows how far a copy is on a terminal; elsewhere, and for copies that are done at once, nothing. */
export class Progress extends BarLine {
  readonly #total: number | undefined;
  #done = 0;

  /** `total` is the number of bytes, if it is known. */
  constructor(sink: Sink, total: number | undefined) {
    super(sink);
    this.#total = total;
  }

  async add(bytes: number): Promise<void> {
    this.#done += bytes;
    await this.draw((seconds) => progressLine({ done: this.#done, total: this.#total, seconds }));
  }
}

/** How often progress is a line of its own where there is no terminal. */
export const lineMs = 5000;

/** Shows how many entries are done in each phase of a long job: as a bar on a terminal, elsewhere as a line now and then. */
export class PhaseProgress extends BarLine {
  readonly #json: boolean;
  #told = { phase: "", sinceMs: 0, atMs: 0 };

  constructor(sink: Sink, json: boolean) {
    super(sink);
    this.#json = json;
  }

  /** `total` is 0 if it is not known. */
  async tell(phase: string, done: number, total: number): Promise<void> {
    const nowMs = performance.now();
    if (phase !== this.#told.phase) this.#told = { phase, sinceMs: nowMs, atMs: Number.NEGATIVE_INFINITY };
    const seconds = Math.max(0.1, (nowMs - this.#told.sinceMs) / 1000);
    if (this.sink.isTerminal) return await this.draw(() => `${phase} ${countLine({ done, total, seconds })}`);
    if (nowMs - this.#told.atMs < lineMs) return;
    this.#told.atMs = nowMs;
    const count = total === 0 ? countText(done) : `${done} of ${countText(total)}`;
    await this.sink.write(`${this.#json ? JSON.stringify({ phase, done, total }) : `${phase}: ${count}`}\n`);
  }
}

/** Shows how many files are done: as a bar on a terminal, elsewhere as a line now and then once the job takes long. */
export class FileProgress extends BarLine {
  readonly #json: boolean;
  #toldAtMs = performance.now();

  constructor(sink: Sink, json: boolean) {
    super(sink);
    this.#json = json;
  }

  async tell(phase: string, done: number, total: number): Promise<void> {
    const count = `${done} of ${countText(total, "file", "files")}`;
    if (this.sink.isTerminal) return await this.draw(() => `${phase} ${bar(done / total)}  ${count}`);
    if (performance.now() - this.#toldAtMs < lineMs) return;
    this.#toldAtMs = performance.now();
    await this.sink.write(`${this.#json ? JSON.stringify({ phase, done, total }) : `${phase}: ${count}`}\n`);
  }
}

interface Advance<Total> {
  readonly done: number;
  readonly total: Total;
  readonly seconds: number;
}

/** Returns the bar as text. */
export function progressLine({ done, total, seconds }: Advance<number | undefined>): string {
  const rate = `${sizeText(done / seconds)}/s`;
  if (total === undefined) return `${sizeText(done)}  ${rate}`;
  return `${bar(total === 0 ? 1 : done / total)}  ${sizeText(done)} of ${sizeText(total)}  ${rate}`;
}

/** Returns how many entries are done as text; `total` 0 means that it is not known. */
export function countLine({ done, total, seconds }: Advance<number>): string {
  const rate = `${Math.round(done / seconds)} entries/s`;
  if (total === 0) return `${done} entries  ${rate}`;
  return `${bar(done / total)}  ${done} of ${total} entries  ${rate}`;
}
