/**
 * The lists of messages in a thread. Every checkpoint, and every run of a subgraph, repeats the history. So each element is decoded
 * and kept once, and lists share their common beginning.
 *
 * @module
 */

import { documentLimits } from "../../../core/document-limits.ts";
import { scanValue } from "../../../core/json-scan.ts";
import { parsedAsWritten } from "../../../core/payload.ts";
import { utf8Of } from "../../../core/readable-payload.ts";
import { unlessThrown } from "../../../core/unless-thrown.ts";
import type { Abridger } from "../abridger.ts";
import { bytesOf } from "../history/timeline.ts";
import { type Item, itemOf, unknownItemOf } from "./items.ts";
import { elementsOf, mainChannel } from "./values.ts";

/** Equal lists are the same object. The empty list is `undefined`. */
export interface List {
  readonly last: Item;
  readonly rest: List | undefined;
  readonly length: number;
  /** True if every item has an id. */
  readonly hasIds: boolean;
}

interface Element {
  /** Its JSON, or with an abridger the digest of that. */
  readonly key: string;
  /** Of its JSON. */
  readonly length: number;
  /** Of its JSON in UTF-8. Only with an abridger. */
  readonly byteLength?: number;
  /** Undefined for an empty message. */
  readonly item: Item | undefined;
  /** The element that followed it last, and probably follows it again. */
  follower?: Element;
  /** Its JSON in UTF-8, once a long list has repeated it. */
  bytes?: DataView;
}

const bytesPerLink = 32;
const bytesPerDigest = 128;
const longListBytes = 32 * 1024;
/** With fewer repeats, the encoding of elements costs more than the comparison of bytes saves. */
const repeatsMin = 8;
/** A shorter list is joined again each time. */
const keptJoinLengthMin = 8;
const openingBytes = 1024;
const [encoder, decoder] = [new TextEncoder(), new TextDecoder()];
const [openBracket, openBrace, comma] = encoder.encode("[{,");

export class Lists {
  keptBytes = 0;
  /** True if the channel `messages` has had a value that is no message. */
  hasUnknownItems = false;
  readonly #elements = new Map<string, Element>();
  /** The first elements of long lists, by the text that these open with. */
  readonly #firsts = new Map<string, Element>();
  /** By their last item, and then by their rest. */
  readonly #lists = new Map<Item, Map<List | undefined, List>>();
  /** By their second list, and then by their first. Many values name the same pieces. */
  readonly #joins = new Map<List, Map<List, List | undefined>>();
  #longListsBytes = 0;
  #newest: Element | undefined;
  readonly #abridger: Abridger | undefined;

  constructor(abridger?: Abridger) {
    this.#abridger = abridger;
  }

  /** Decodes only the new elements. Returns undefined unless the JSON is a list of messages as objects, without blanks between them. */
  ofJson(channel: string, json: Uint8Array): List | undefined {
    if (json[0] !== openBracket || json[1] !== openBrace) return undefined;
    const opening = this.#openingOf(json);
    const repeated = this.#repeatedIn(json, opening === undefined ? undefined : this.#firsts.get(opening));
    const { elements } = repeated;
    const text = utf8Of(repeated.end === 0 ? json : json.subarray(repeated.end)) ?? "";
    let at = 0;
    while (text.startsWith(elements.length === 0 ? "[{" : ",{", at)) {
      const previous = elements.at(-1);
      const expected = previous === undefined ? this.#newest : previous.follower;
      const isExpected = expected !== undefined && this.#isAt(text, at + 1, expected);
      const element = isExpected ? expected : this.#elementAt(channel, text, at + 1);
      if (element === undefined) return undefined;
      if (previous !== undefined) previous.follower = element;
      else if (opening !== undefined) this.#firsts.set(opening, element);
      elements.push(element);
      at += 1 + element.length;
    }
    if (text.slice(at) !== "]") return undefined;
    return elements.reduce<List | undefined>((list, { item }) => this.#appended(list, item), undefined);
  }

  ofValue(channel: string, value: unknown): List | undefined {
    return this.ofElements(channel, elementsOf(channel, value));
  }

  ofElements(channel: string, elements: readonly unknown[]): List | undefined {
    let list: List | undefined;
    for (const each of elements) {
      if (typeof each !== "object") continue;
      const json = JSON.stringify(each);
      list = this.#appended(
        list,
        (this.#elements.get(this.#keyOf(json)) ?? this.#added(channel, json, each))?.item,
      );
    }
    return list;
  }

  joined(first: List | undefined, second: List | undefined): List | undefined {
    if (first === undefined || second === undefined) return first ?? second;
    const known = this.#joins.get(second)?.get(first);
    if (known !== undefined) return known;
    const items: Item[] = [];
    for (let list: List | undefined = second; list !== undefined; list = list.rest) items.push(list.last);
    const joined = items.reduceRight<List | undefined>((list, item) => this.#appended(list, item), first);
    if (second.length >= keptJoinLengthMin) {
      this.#joins.set(
        second,
        (this.#joins.get(second) ?? new Map<List, List | undefined>()).set(first, joined),
      );
      this.keptBytes += bytesPerLink;
    }
    return joined;
  }

  /** Returns undefined unless the list is long, and the thread has many such. */
  #openingOf(json: Uint8Array): string | undefined {
    if (json.length < longListBytes) return undefined;
    this.#longListsBytes += json.length;
    return this.#longListsBytes > repeatsMin * this.keptBytes
      ? decoder.decode(json.subarray(0, openingBytes))
      : undefined;
  }

  #elementAt(channel: string, text: string, start: number): Element | undefined {
    const extent = unlessThrown(() => scanValue(text, start, documentLimits.parsedDepthMax));
    if (extent === undefined || extent.values > documentLimits.parsedValuesMax) return undefined;
    const slice = text.slice(start, extent.end);
    const known = this.#elements.get(this.#keyOf(slice));
    if (known !== undefined) return known;
    // A slice keeps the whole text alive.
    const json = text.length > 2 * slice.length ? structuredClone(slice) : slice;
    const value = parsedAsWritten(json);
    return value === undefined ? undefined : this.#added(channel, json, value);
  }

  /** Of other channels than `messages`, only messages are kept. */
  #added(channel: string, json: string, value: unknown): Element | undefined {
    const known = itemOf(value);
    if (known === undefined && channel !== mainChannel) return undefined;
    const item = known ?? unknownItemOf(value);
    this.hasUnknownItems ||= item !== known;
    const element = this.#newElement(json, item);
    this.#elements.set(element.key, element);
    if (this.#newest !== undefined) this.#newest.follower ??= element;
    this.#newest = element;
    return element;
  }

  #newElement(json: string, whole: Item | undefined): Element {
    const { length } = json;
    if (this.#abridger === undefined) {
      this.keptBytes += length;
      return { key: json, length, item: whole };
    }
    const item = whole?.message ? { ...whole, message: this.#abridger.message(whole.message) } : whole;
    this.keptBytes += bytesPerDigest + (item?.message === undefined ? 0 : bytesOf(item.message));
    const bytes = encoder.encode(json);
    return { key: this.#abridger.digest(bytes), length, byteLength: bytes.length, item };
  }

  #keyOf(json: string): string {
    return this.#abridger?.digest(json) ?? json;
  }

  #isAt(text: string, start: number, { key, length }: Element): boolean {
    if (this.#abridger === undefined) return text.startsWith(key, start);
    return this.#abridger.digest(text.slice(start, start + length)) === key;
  }

  /** Follows a list from `first` as far as it is known. It compares bytes, because a text of each repeat would flood the heap. */
  #repeatedIn(json: Uint8Array, first: Element | undefined): { elements: Element[]; end: number } {
    const elements: Element[] = [];
    let end = 0;
    if (first === undefined) return { elements, end };
    const view = viewOf(json);
    for (let element: Element | undefined = first; element !== undefined; element = element.follower) {
      if (end > 0 && json[end] !== comma) break;
      const start = end + 1;
      const length = element.byteLength ?? encodedJsonOf(element).byteLength;
      const isRepeated =
        this.#abridger === undefined
          ? hasAt(view, start, encodedJsonOf(element))
          : this.#abridger.digest(json.subarray(start, start + length)) === element.key;
      if (!isRepeated) break;
      elements.push(element);
      end = start + length;
    }
    return { elements, end };
  }

  #appended(rest: List | undefined, last: Item | undefined): List | undefined {
    if (last === undefined) return rest;
    const byRest = this.#lists.get(last) ?? new Map<List | undefined, List>();
    const known = byRest.get(rest);
    if (known !== undefined) return known;
    const list = {
      last,
      rest,
      length: (rest?.length ?? 0) + 1,
      hasIds: last.id !== undefined && rest?.hasIds !== false,
    };
    this.#lists.set(last, byRest.set(rest, list));
    this.keptBytes += bytesPerLink;
    return list;
  }
}

function encodedJsonOf(element: Element): DataView {
  return (element.bytes ??= viewOf(encoder.encode(element.key)));
}

function hasAt(whole: DataView, start: number, part: DataView): boolean {
  const length = part.byteLength;
  if (start + length > whole.byteLength) return false;
  let at = 0;
  for (; at + 4 <= length; at += 4)
    if (whole.getInt32(start + at, true) !== part.getInt32(at, true)) return false;
  for (; at < length; at += 1) if (whole.getUint8(start + at) !== part.getUint8(at)) return false;
  return true;
}

function viewOf({ buffer, byteOffset, length }: Uint8Array): DataView {
  return new DataView(buffer, byteOffset, length);
}
