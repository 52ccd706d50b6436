/**
 * Finds the texts that have arrived for a conversation, and that none of its messages has. Speech always counts. Other contents count
 * only near a gap in the reading, because every framework records inputs and outputs that are nobody's words.
 *
 * @module
 */

import type { PlacedMessage } from "../../../conversation.ts";
import type { Message, Part } from "../../../message.ts";
import { valueIn } from "../../values.ts";
import type { PlacedRecord, Span } from "../trace.ts";
import { isSentence, textOf } from "../turns/wording.ts";
import { type Arrival, sourcesOf } from "./arrival.ts";
import { type Ends, endsOf, lettersOf } from "./letters.ts";
import type { LooseText, Place } from "./loose-values.ts";

export interface UnshownText extends LooseText {
  /** True if it may be what the reading lacks. */
  readonly fillsGap: boolean;
}

/** Each search reads the whole conversation. */
const searchesMax = 256;
const valueDepthMax = 16;
const turnKinds: ReadonlySet<string | undefined> = new Set(["agent", "chain", "other"]);

/** `gaps` are the messages that stand for something that the reading lacks. */
export function unshownTextsOf(
  { records }: Arrival,
  messages: readonly PlacedMessage[],
  gaps: readonly PlacedMessage[],
): UnshownText[] {
  const tracesWithGap = new Set(gaps.map(({ contextId }) => contextId));
  const isOfGap = sourcesOf(gaps);
  const shown = new ShownTexts(messages);
  return records.flatMap(([record, span]) => {
    const isNearGap = tracesWithGap.has(record.contextId) || (span === undefined && gaps.length > 0);
    const fillsGap = ({ nature }: LooseText): boolean =>
      nature === undefined && span !== undefined ? isOfGap(record) : isNearGap;
    return [...(record.readLoose?.()?.texts ?? []), ...unplacedTextsOf(record, span)]
      .filter((text) => (text.nature === "speech" || fillsGap(text)) && !shown.has(text))
      .map((text) => ({ ...text, fillsGap: fillsGap(text) }));
  });
}

/**
 * Returns the newest messages of a record that is understood, but is no call: those of a log record, or of the span around a turn.
 * They are shown only if the reader has found their place.
 */
function unplacedTextsOf(record: PlacedRecord, span: Span | undefined): LooseText[] {
  const isSpan = record === span;
  const isAroundTurn = span?.parent === undefined && turnKinds.has(span?.kind);
  if (isSpan ? !isAroundTurn : span?.kind === "llm" || record.loggedCall !== undefined) return [];
  const { input, output } = record.readContents();
  const place: Place = isSpan
    ? { holder: "root span", name: "" }
    : { holder: "log record", name: record.name };
  return [input.messages.at(-1), output.messages.at(-1)]
    .filter((message) => message !== undefined)
    .filter((message) => ["user", "assistant"].includes(message.role) && isSentence(message))
    .map((message) => ({ ...place, nature: "speech", ...endsOf(textOf(message)) }));
}

class ShownTexts {
  readonly #messages: readonly Message[];
  /** By head and tail. */
  readonly #searched = new Map<string, boolean>();
  #heads: ReadonlySet<string> | undefined;
  #letters: string | undefined;

  constructor(messages: readonly Message[]) {
    this.#messages = messages;
  }

  /** A copy may have a label in front, or be cut. Once the searches are spent, the rest passes. */
  has({ head, tail }: Ends): boolean {
    this.#heads ??= new Set(
      this.#parts().flatMap((part) => (part.kind === "text" ? endsOf(part.text).head : [])),
    );
    if (this.#heads.has(head)) return true;
    const key = `${head} ${tail}`;
    if (this.#searched.size >= searchesMax) return this.#searched.get(key) ?? true;
    const letters = (this.#letters ??= this.#parts().flatMap(textsOfPart).map(lettersOf).join(""));
    return this.#searched.getOrInsertComputed(key, () => letters.includes(head) || letters.includes(tail));
  }

  #parts(): Part[] {
    return this.#messages.flatMap(({ parts }) => parts);
  }
}

function textsOfPart(part: Part): string[] {
  if ("text" in part) return [part.text];
  if (part.kind === "file") return [];
  const json = part.kind === "call" ? part.arguments : part.value;
  // An abridged value may be cut off.
  return textsOfValue(valueIn(json) ?? new TextDecoder().decode(json), 0);
}

function textsOfValue(value: unknown, depth: number): string[] {
  if (typeof value !== "object" || value === null) return [String(value)];
  if (depth === valueDepthMax) return [];
  return Object.entries(value).flatMap(([name, member]) => [
    ...(Array.isArray(value) ? [] : [name]),
    ...textsOfValue(member, depth + 1),
  ]);
}
