/**
 * The lists of messages in a thread. Every checkpoint, and every run of a subgraph, repeats the history. So each element is decoded
 * and kept once, and lists share their common beginning.
 *
 * @module
 */

import { documentLimits } from "../../../core/document-limits.ts";
import { scanValue } from "../../../core/json-scan.ts";
import { parsed } from "../../../core/payload.ts";
import { unlessThrown } from "../../../core/unless-thrown.ts";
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
  readonly json: string;
  /** Undefined for an empty message. */
  readonly item: Item | undefined;
  /** The element that followed it last, and probably follows it again. */
  follower?: Element;
}

const bytesPerLink = 32;

export class Lists {
  keptBytes = 0;
  /** True if the channel `messages` has had a value that is no message. */
  hasUnknownItems = false;
  readonly #elements = new Map<string, Element>();
  /** By their last item, and then by their rest. */
  readonly #lists = new Map<Item, Map<List | undefined, List>>();

  /** Parses only the new elements. Returns undefined unless the text is a list of messages as objects, without blanks between them. */
  ofJson(channel: string, json: string): List | undefined {
    let list: List | undefined;
    let previous: Element | undefined;
    let at = 0;
    while (json.startsWith(at === 0 ? "[{" : ",{", at)) {
      const start = at + 1;
      const expected = previous?.follower;
      const isExpected = expected !== undefined && json.startsWith(expected.json, start);
      const element = isExpected ? expected : this.#elementAt(channel, json, start);
      if (element === undefined) return undefined;
      if (previous !== undefined) previous.follower = element;
      list = this.#appended(list, element.item);
      previous = element;
      at = start + element.json.length;
    }
    return json.slice(at) === "]" ? list : undefined;
  }

  ofValue(channel: string, value: unknown): List | undefined {
    let list: List | undefined;
    for (const each of elementsOf(channel, value)) {
      if (typeof each !== "object") continue;
      const json = JSON.stringify(each);
      list = this.#appended(list, (this.#elements.get(json) ?? this.#added(channel, json, each))?.item);
    }
    return list;
  }

  joined(first: List | undefined, second: List | undefined): List | undefined {
    if (first === undefined) return second;
    const items: Item[] = [];
    for (let list = second; list !== undefined; list = list.rest) items.push(list.last);
    return items.reduceRight<List | undefined>((list, item) => this.#appended(list, item), first);
  }

  #elementAt(channel: string, text: string, start: number): Element | undefined {
    const extent = unlessThrown(() => scanValue(text, start, documentLimits.parsedDepthMax));
    if (extent === undefined) return undefined;
    const known = this.#elements.get(text.slice(start, extent.end));
    if (known !== undefined) return known;
    // A slice would keep the whole text alive.
    const json = structuredClone(text.slice(start, extent.end));
    const value = parsed(json);
    return value === undefined ? undefined : this.#added(channel, json, value);
  }

  /** Of other channels than `messages`, only messages are kept. */
  #added(channel: string, json: string, value: unknown): Element | undefined {
    const known = itemOf(value);
    if (known === undefined && channel !== mainChannel) return undefined;
    const element = { json, item: known ?? unknownItemOf(value) };
    this.hasUnknownItems ||= element.item !== known;
    this.#elements.set(json, element);
    this.keptBytes += json.length;
    return element;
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
