/**
 * LangGraph's default serializer with less work for lists of messages. A step hands over all messages of its thread, often several
 * times, so the text of each is kept for as long as the message lives and is unchanged.
 *
 * @module
 */

import type { BaseMessage } from "@langchain/core/messages";
import type { SerializerProtocol } from "@langchain/langgraph-checkpoint";
import { itemsOf } from "../../../core/json-scan.ts";
import { unlessThrown } from "../../../core/unless-thrown.ts";
import { decodeUtf8 } from "../../../core/utf8.ts";
import { loadPythonJson, needsPythonLoader } from "../python-json.ts";
import { serialize, type Serializer } from "../serialize.ts";
import { pathStepsMax } from "../shared-value.ts";
import { isMessage } from "./classes.ts";
import { type Fingerprint, fingerprintOf, hasFingerprint, isPlainObject } from "./fingerprint.ts";
import { isConstructorRecord, loadMessage } from "./load.ts";

/** Bounds the search for lists of messages in a large value. */
const visitsMax = 10_000;
const decoder = new TextDecoder();

interface KnownText {
  readonly fingerprint: Fingerprint;
  readonly text: string;
}

export class MessageSerializer implements Serializer {
  readonly inner: SerializerProtocol;
  readonly #known = new WeakMap<object, KnownText>();

  constructor(inner: SerializerProtocol) {
    this.inner = inner;
  }

  dumpsTyped(value: unknown): Promise<[string, Uint8Array]> {
    return this.inner.dumpsTyped(value);
  }

  async loadsTyped(type: string, data: Uint8Array | string): Promise<unknown> {
    if (type !== "json") return await this.inner.loadsTyped(type === "bytearray" ? "bytes" : type, data);
    const text = typeof data === "string" ? data : decoder.decode(data);
    if (needsPythonLoader(text)) return await loadPythonJson(this.inner, text);
    const items = text.startsWith('[{"lc":1,') ? (JSON.parse(text) as unknown[]) : undefined;
    if (!items?.every(isConstructorRecord)) return await this.inner.loadsTyped(type, text);
    const loaded: unknown[] = [];
    for (const item of items)
      loaded.push(loadMessage(item) ?? (await this.inner.loadsTyped(type, JSON.stringify(item))));
    return loaded;
  }

  dumpMessages(subject: string, value: unknown): Promise<string> | undefined {
    if (typeof value !== "object" || value === null) return undefined;
    if (isMessageList(value)) return this.#dumpList(subject, value);
    // The inner serializer deals with cycles, and with getters that throw.
    const outline = unlessThrown(() => outlineOf(value));
    return outline === undefined || outline.lists.length === 0
      ? undefined
      : this.#dumpOutline(subject, outline);
  }

  noteText(items: readonly unknown[], text: string): void {
    if (!isMessageList(items)) return;
    const texts = [...itemsOf(text, Infinity)];
    for (const [at, message] of items.entries()) {
      const [fingerprint, itemText] = [fingerprintOf(message), texts[at]];
      if (fingerprint !== undefined && itemText !== undefined)
        this.#known.set(message, { fingerprint, text: itemText });
    }
  }

  async #dumpOutline(subject: string, { rest, mark, lists }: Outline): Promise<string> {
    const [text, ...texts] = await Promise.all([
      this.#dump(subject, rest),
      ...lists.map((list) => this.#dumpList(subject, list)),
    ]);
    return text
      .split(`"${mark}"`)
      .flatMap((part, at) => [part, texts[at] ?? ""])
      .join("");
  }

  async #dumpList(subject: string, messages: readonly BaseMessage[]): Promise<string> {
    const pending: Promise<unknown>[] = [];
    const texts: string[] = messages.map((message, at) => {
      const text = this.#dumpMessage(subject, message);
      if (typeof text === "string") return text;
      pending.push(text.then((dumped) => (texts[at] = dumped)));
      return "";
    });
    await Promise.all(pending);
    return `[${texts.join(",")}]`;
  }

  #dumpMessage(subject: string, message: BaseMessage): string | Promise<string> {
    const known = this.#known.get(message);
    if (known !== undefined && unlessThrown(() => hasFingerprint(message, known.fingerprint)))
      return known.text;
    const fingerprint = unlessThrown(() => fingerprintOf(message));
    return this.#dump(subject, message).then((text) => {
      if (fingerprint !== undefined) this.#known.set(message, { fingerprint, text });
      return text;
    });
  }

  async #dump(subject: string, value: unknown): Promise<string> {
    const [, bytes] = await serialize(this.inner, subject, value);
    return decodeUtf8(bytes);
  }
}

interface Outline {
  /** A copy of the value that has `mark` in place of each list. */
  readonly rest: unknown;
  readonly mark: string;
  /** In the order of the JSON. */
  readonly lists: readonly (readonly BaseMessage[])[];
}

/** Takes the lists of messages out of a state, an input or a `Send`. Throws for a cycle. */
function outlineOf(whole: object): Outline {
  const mark = crypto.randomUUID();
  const lists: (readonly BaseMessage[])[] = [];
  let visits = 0;

  function visit(value: unknown, ancestors: readonly object[]): unknown {
    if (typeof value !== "object" || value === null || ancestors.length > pathStepsMax) return value;
    if (ancestors.includes(value)) throw new TypeError("the value has a cycle");
    if (isMessageList(value)) {
      lists.push(value);
      return mark;
    }
    visits += Array.isArray(value) ? value.length : 1;
    if (visits > visitsMax) return value;
    const listsBefore = lists.length;
    const inner = [...ancestors, value];
    const copy = mapChildren(value, (child) => visit(child, inner));
    return lists.length > listsBefore ? copy : value;
  }

  return { rest: visit(whole, []), mark, lists };
}

/** Returns the object itself unless it is known which of its fields are serialized. */
function mapChildren(value: object, map: (child: unknown) => unknown): unknown {
  if ("lg_name" in value) {
    if (value.lg_name !== "Send" || !("args" in value)) return value;
    return Object.setPrototypeOf({ ...value, args: map(value.args) }, Reflect.getPrototypeOf(value));
  }
  if ("toJSON" in value) return value;
  if (Array.isArray(value)) return value.map(map);
  if (!isPlainObject(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([name, child]) => [name, map(child)]));
}

function isMessageList(value: object): value is readonly BaseMessage[] {
  // Unlike `every`, `findIndex` sees the holes of an array.
  return Array.isArray(value) && value.length > 0 && value.findIndex((item) => !isMessage(item)) < 0;
}
