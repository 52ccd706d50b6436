/**
 * What the narrator has written and remembers after some events. It refers to spans and messages, but to nothing of an outline, so
 * the narrator of a longer outline can go on with it.
 *
 * @module
 */

import type { PlacedMessage } from "../../../conversation.ts";
import type { Span } from "../trace.ts";
import { Inputs } from "./inputs.ts";
import type { Request } from "./open-calls.ts";
import { type Speaker, Transcript } from "./transcript.ts";

export class Narration {
  /** A later event may replace a message, but changes none. */
  readonly messages: PlacedMessage[] = [];
  /** The number of messages after each event. */
  readonly ends: number[] = [];
  readonly chat = new Transcript(this.messages, {});
  readonly inputs: Inputs;
  /** By the span of the tool within which they ran, the transcripts whose models have asked for tools, the latest first. */
  readonly callers = new Map<Span | undefined, Transcript[]>();
  /** The tool calls in the latest answer of each exchange, by the span of its first call. */
  readonly lastRequests = new Map<Span, readonly Request[]>();
  /** Those in its earlier answers. */
  readonly passedRequests = new Map<Span, Request[]>();
  /** The tool calls that had no result when their model went on. */
  readonly overdue: Request[] = [];
  readonly #others = new Map<string, Transcript>();

  /** `examples` has the keys of the made-up turns in the chat's prompt. */
  constructor(examples: ReadonlySet<string>) {
    this.inputs = new Inputs(this.chat, examples);
  }

  get lacksResults(): boolean {
    return this.overdue.some(({ resultAt }) => resultAt === undefined);
  }

  transcriptOf(speaker: Speaker): Transcript {
    if (speaker.agent === undefined) return this.chat;
    const key = `${speaker.isSideCall} ${speaker.agent}`;
    return this.#others.getOrInsertComputed(key, () => new Transcript(this.messages, speaker));
  }
}
