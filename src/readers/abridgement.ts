/**
 * The two degrees to which a large conversation is shortened while it is read. A digest takes the place of what is left out.
 *
 * @module
 */

import type { Json } from "../core/json-view.ts";
import { type Abridger, type Abridgers, withAbridgedTexts } from "./formats/abridger.ts";
import { comparedLengthMax } from "./formats/history/alignment.ts";
import { copyOfData } from "./formats/otel/plain-data.ts";
import { valueIn, valueKeyOf } from "./formats/values.ts";
import { type Data, jsonOf, type Message, type Part, type ToolResult } from "./message.ts";
import { errorBytesMax } from "./steps.ts";
import { endLengths, middleOf } from "./text-ends.ts";

/** The lengths that stay. */
interface Extent {
  readonly textHead: number;
  readonly argumentsBytes: number;
  /** Of a result that is no error. */
  readonly resultBytes: number;
  /** True if texts that differ only in white space must keep the same words. */
  readonly ignoresSpace?: boolean;
  /** As in `newContentKey`. */
  readonly isResultText?: boolean;
}

/** A digest would save nothing on a shorter value. */
const shortLength = 32;
const storedValues = { argumentsBytes: shortLength, resultBytes: 0, isResultText: true };
const wordDigestsMax = 10_000;
const encoder = new TextEncoder();

/**
 * Keeps all that any reader compares. That of traces looks for texts within other texts and within arguments, and may take the
 * text of a tool's failure from a plain result.
 */
export function losslessAbridgers(): Abridgers {
  return {
    stored: new DigestAbridger({ textHead: comparedLengthMax, ...storedValues }),
    traced: new DigestAbridger({ textHead: Infinity, argumentsBytes: Infinity, resultBytes: errorBytesMax }),
  };
}

/** Keeps a few hundred bytes of a message. Readers still find its copies, but no edit or quotation in its middle. */
export function briefAbridgers(): Abridgers {
  const { head } = endLengths;
  return {
    stored: new DigestAbridger({ textHead: head, ...storedValues }),
    traced: new DigestAbridger({
      textHead: head,
      argumentsBytes: 3 * head,
      resultBytes: head,
      ignoresSpace: true,
    }),
  };
}

/** By the detail of a reading. */
export const abridgersOf = { whole: () => undefined, lossless: losslessAbridgers, brief: briefAbridgers };

class DigestAbridger implements Abridger {
  readonly #extent: Extent;
  /** By the digest of the text with its white space. Each span repeats the texts of the history. */
  readonly #wordDigests = new Map<string, string>();

  constructor(extent: Extent) {
    this.#extent = extent;
  }

  message<Said extends Message>(message: Said): Said {
    return { ...message, parts: message.parts.map((part) => this.#part(part)) };
  }

  text(text: string): string {
    return this.#withoutMiddle(text, this.#extent.textHead);
  }

  failure(text: string): string {
    return this.#withoutMiddle(text, Math.max(this.#extent.textHead, errorBytesMax));
  }

  arguments(json: Json): Json {
    const { textHead, argumentsBytes } = this.#extent;
    // The task of a subagent is recognised as a text among the arguments.
    const mayHaveTask = json.length > textHead && argumentsBytes > textHead;
    const value = mayHaveTask ? valueIn(json) : undefined;
    return this.#wholeOrDigest(
      value === undefined ? json : jsonOf(withAbridgedTexts(value, this)),
      argumentsBytes,
    );
  }

  result(json: Json, isError: boolean): Json {
    const headBytes = isError ? errorBytesMax : this.#extent.resultBytes;
    const key = json.length <= shortLength ? "" : valueKeyOf(json, this.#extent.isResultText);
    if (key.length <= headBytes + shortLength) return json;
    const digest = encoder.encode(`\0${this.digest(key)}`);
    const short = new Uint8Array(headBytes + digest.length);
    short.set(json.subarray(0, headBytes));
    short.set(digest, headBytes);
    return short;
  }

  digest(content: string | Uint8Array): string {
    return Bun.hash.wyhash(content).toString(16).padStart(16, "0");
  }

  #part(part: Part): Part {
    switch (part.kind) {
      case "text":
        return { ...part, text: this.text(part.text) };
      case "notice":
        return { ...part, text: this.failure(part.text) };
      case "reasoning":
        return { ...part, text: this.digest(part.text) };
      case "call":
        return { ...part, arguments: this.arguments(part.arguments) };
      case "result":
        return { ...withoutWhole(part), value: this.result(part.value, part.isError) };
      case "data":
        return {
          ...withoutWhole(part),
          value: this.#wholeOrDigest(part.value, shortLength, this.#extent.isResultText),
        };
      case "file":
        return {
          ...part,
          url: part.url && this.digest(part.url),
          base64: part.base64 && this.digest(part.base64),
        };
    }
  }

  #wholeOrDigest(json: Json, bytesMax: number, isText = false): Json {
    const key = bytesMax === Infinity ? "" : valueKeyOf(json, isText);
    return key.length <= bytesMax ? json : jsonOf([this.digest(key)]);
  }

  #withoutMiddle(text: string, headLength: number): string {
    if (headLength === Infinity) return text;
    const middle = middleOf(text, headLength);
    if (middle === undefined) return copyOfData(text);
    const digest = this.#extent.ignoresSpace === true ? this.#digestOfWords(text) : this.digest(text);
    return copyOfData(text.slice(0, middle.start) + digest + text.slice(middle.end));
  }

  #digestOfWords(text: string): string {
    if (this.#wordDigests.size >= wordDigestsMax) this.#wordDigests.clear();
    return this.#wordDigests.getOrInsertComputed(this.digest(text), () =>
      this.digest(text.replaceAll(/\s+/g, "")),
    );
  }
}

function withoutWhole<Shown extends Data | ToolResult>(part: Shown): Omit<Shown, "whole"> {
  const { whole: _whole, ...rest } = part;
  return rest;
}
