/**
 * The texts that an application may have redacted: earlier wordings, and messages that it has removed or abandoned. Nothing tells a
 * redaction from the trimming of a history, or from a regenerated answer.
 *
 * @module
 */

import { PhraseFinder, type Wording, wordingOf } from "../../erasure/shared-ids/phrases.ts";
import { bookkeepingOf } from "../field-names.ts";
import type { ReadDisclosed } from "../read-disclosed.ts";
import {
  isDropped,
  isStockPhrase,
  type Place,
  type PlacedText,
  placeText,
  type Reading,
  textsOf,
} from "../reading.ts";
import { compactText, copyFinderOf, walkScalars } from "../values.ts";

/** A shorter value of a tool, such as `true`, is in other entries by chance. */
const valueLengthMin = 8;

export class Redactions {
  readonly #texts: ReadonlySet<string>;
  /** A text that was joined from several values is found at least where it was read. */
  readonly #origins: ReadonlySet<string>;
  readonly #phrases = new PhraseFinder();
  readonly #find: ReturnType<typeof copyFinderOf>;

  constructor({ reading, earlier, doubtful, conversation, sourcesOf }: ReadDisclosed) {
    const dropped = reading.withEarlierWordings
      ? []
      : [...earlier, ...doubtful, ...reading.messages.filter(isDropped)];
    // Traces go on showing what the application has taken out of its store.
    const traces = new Set(
      conversation.source === "otel" ? [] : conversation.spans?.map(({ contextId }) => contextId),
    );
    const kept = reading.messages.filter((each) => !isDropped(each) && !traces.has(each.contextId));
    // `kept` has the doubtful texts too.
    const places = Map.groupBy(textsOf(kept), ({ text }) => text);
    for (const { text } of textsOf(doubtful)) places.get(text)?.pop();
    const keptTexts = new Set(places.keys().filter((text) => places.get(text)?.length !== 0));
    const keptValues = new Set(keptTexts.values().map(compactText));
    const gone = [...textsOf(dropped)].filter(
      ({ text }) => !isStockPhrase(text) && !keptValues.has(compactText(text)),
    );
    const containers = containersOf(gone, keptTexts);
    // A text is not redacted if the application has kept it within a longer one.
    const hidden = gone.filter(
      ({ text }) => !containers.get(wordingOf(text))?.some((each) => each.includes(text)),
    );
    this.#texts = new Set(hidden.map(({ text }) => text));
    this.#origins = new Set(
      hidden.flatMap((place) => sourcesOf(place).map((sequence) => placeText({ ...place, sequence }))),
    );
    const wordings = new Set(hidden.flatMap(({ kind, text }) => (kind === "file" ? [] : wordingOf(text))));
    for (const wording of wordings.difference(containers)) this.#phrases.add(wording);
    const telling = hidden.filter(({ kind, text }) => kind === "text" || text.length >= valueLengthMin);
    this.#find = copyFinderOf(telling.map(({ text }) => text));
  }

  /** `root` is the value of the entry at the place. */
  areIn(place: Place, root: unknown): boolean {
    if (this.#texts.size === 0) return false;
    let isFound = this.#origins.has(placeText(place));
    if (!isFound)
      this.#find(root, (_, path) => {
        isFound ||= bookkeepingOf(path.filter((step) => typeof step === "string")) === undefined;
      });
    if (!isFound)
      walkScalars(root, (value) => {
        isFound ||= typeof value === "string" && this.#phrases.phrasesIn(wordingOf(value)).size > 0;
      });
    return isFound;
  }

  /** Returns the reading without the parts that have such a text. */
  without(reading: Reading): Reading {
    const messages = reading.messages.map((message) => ({
      ...message,
      parts: message.parts
        .filter(({ text }) => !this.#texts.has(text))
        .map((part) =>
          typeof part.result === "object" && this.#texts.has(part.result.text)
            ? { ...part, result: undefined }
            : part,
        ),
    }));
    return { ...reading, messages };
  }
}

/** Returns for the wording of each of `texts` the longer ones that have it, in any case and punctuation. */
function containersOf(texts: readonly PlacedText[], longer: ReadonlySet<string>): Map<Wording, string[]> {
  const containers = new Map<Wording, string[]>();
  if (texts.length === 0) return containers;
  const phrases = new PhraseFinder();
  for (const { text } of texts) phrases.add(wordingOf(text));
  for (const text of longer)
    for (const wording of phrases.phrasesIn(wordingOf(text))) containers.getOrInsert(wording, []).push(text);
  return containers;
}
