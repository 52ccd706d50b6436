/**
 * A message that the entries of a stream add to. It has the time of its first part, and the sequence of its last change.
 *
 * @module
 */

import { defined } from "../../../core/defined.ts";
import type { Labels } from "../../../core/labels.ts";
import type { Finish, Message, Part, Source, StoredMessage } from "../../message.ts";
import type { Abridger } from "../abridger.ts";
import { marked } from "../history-order.ts";
import { bytesOf } from "../history/timeline.ts";
import type { Reply } from "./questions.ts";

type Facts = Pick<Message, "tokens" | "cost" | "finish" | "costSinceNs" | "model" | "responseId">;

/** The stream that a message is a part of. Its labels may come with its last entry. */
interface Origin {
  readonly reply: Reply | undefined;
  readonly labels?: Labels | undefined;
}

export class Draft {
  readonly #role: string;
  readonly #origin: Origin | undefined;
  readonly #opensTurn: boolean;
  /** By the kind and id of the part. */
  readonly #parts = new Map<string, readonly Part[]>();
  readonly #alsoIn = new Set<bigint>();
  /** The sizes of the abridged parts, by name. */
  #sizes: Map<string, number> | undefined;
  #facts: Facts = {};
  #sequence: bigint;
  #timeNs: bigint;
  #hasAnswer = false;
  /** Undefined after a change. */
  #message: StoredMessage | undefined;

  constructor(role: string, origin: Origin | undefined, { sequence, timeNs }: Source, opensTurn = false) {
    this.#opensTurn = opensTurn;
    this.#role = role;
    this.#origin = origin;
    this.#sequence = sequence;
    this.#timeNs = timeNs;
  }

  get facts(): Facts {
    return this.#facts;
  }

  get size(): number {
    return this.#parts.size;
  }

  /** False while it has only the data that an application sends ahead of the model's answer. */
  hasAnswer(): boolean {
    return this.#hasAnswer;
  }

  get(name: string): Part | undefined {
    return this.#parts.get(name)?.[0];
  }

  put(name: string, parts: readonly Part[], source: Source): void {
    if (this.#parts.size === 0) this.#timeNs = source.timeNs;
    this.#hasAnswer ||= parts.some(({ kind }) => kind !== "data");
    this.#parts.set(name, parts);
    this.#change(source);
  }

  /** Also forgets the earlier entries of the message. Returns the change of its size. */
  abridge(names: Iterable<string>, abridger: Abridger): number {
    this.#sizes ??= new Map();
    this.#alsoIn.clear();
    let change = 0;
    for (const name of names) {
      const short = abridger.message({ role: this.#role, parts: this.#parts.get(name) ?? [] });
      const bytes = bytesOf(short);
      change += bytes - (this.#sizes.get(name) ?? 0);
      this.#parts.set(name, short.parts);
      this.#sizes.set(name, bytes);
    }
    return change;
  }

  addFacts(facts: Facts, source: Source): void {
    this.#facts = { ...this.#facts, ...defined(facts) };
    this.#change(source);
  }

  /** The entry that ends a stream is no part of the message's text. */
  addFinish(finish: Finish): void {
    this.#facts = { ...this.#facts, finish };
    this.#message = undefined;
  }

  message(): StoredMessage {
    const labels = this.#origin?.labels;
    if (this.#message?.labels !== labels) this.#message = undefined;
    this.#message ??= {
      role: this.#role,
      parts: [...this.#parts.values()].flat(),
      sequence: this.#sequence,
      alsoIn: [...this.#alsoIn],
      timeNs: this.#timeNs,
      ...this.#facts,
      ...(this.#opensTurn && { opensTurn: true }),
      ...(labels && { labels }),
    };
    return marked(this.#message, this.#origin?.reply?.isDiscarded === true ? "branch" : undefined);
  }

  #change({ sequence, alsoIn = [] }: Source): void {
    if (sequence !== this.#sequence) this.#alsoIn.add(this.#sequence);
    for (const part of alsoIn) this.#alsoIn.add(part);
    this.#sequence = sequence;
    this.#message = undefined;
  }
}
