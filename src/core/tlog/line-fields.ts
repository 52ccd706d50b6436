/**
 * The fields on a line of evidence of a chain or a conversation, with single spaces between them.
 *
 * @module
 */

import { base64, unbase64 } from "../base64.ts";
import { type EntryReference, parseReference } from "../causes.ts";
import { quote } from "../errors.ts";
import { type Hash, hashBytes, unpackHashes } from "../hasher.ts";
import { unhex } from "../hex.ts";
import { limits } from "../limits.ts";
import { textIfUtf8 } from "../utf8.ts";
import { parseDecimal } from "./checkpoint.ts";
import { unescapeContextId } from "./origin.ts";

const emptyField = "-";

export function bytesField(bytes: Uint8Array): string {
  if (bytes.length === 0) return emptyField;
  // Far faster for megabytes, but not every runtime has it yet.
  const native = (bytes as { readonly toBase64?: () => string }).toBase64;
  return native === undefined ? base64(bytes) : native.call(bytes);
}

/** Reads the fields of one line from left to right. */
export class LineFields {
  readonly kind: string | undefined;
  readonly #rest: string[];
  readonly #lineNumber: number;
  readonly #malformed: (fault: string) => Error;

  constructor(line: string, lineNumber: number, malformed: (fault: string) => Error) {
    // One more than the longest line has.
    [this.kind, ...this.#rest] = line.split(" ", 6);
    this.#lineNumber = lineNumber;
    this.#malformed = malformed;
  }

  bytes(): Uint8Array {
    return this.#next("base64", bytesOf);
  }

  text(): string {
    return this.#next("base64 of text", (word) => {
      const bytes = bytesOf(word);
      return bytes && textIfUtf8(bytes);
    });
  }

  path(): Hash[] {
    return this.#next(`base64 of at most ${limits.proofHashesMax} hashes`, (word) => {
      const bytes = bytesOf(word);
      const count = (bytes?.length ?? NaN) / hashBytes;
      return bytes && Number.isInteger(count) && count <= limits.proofHashesMax
        ? unpackHashes(bytes)
        : undefined;
    });
  }

  number(): number {
    return this.#next("a sequence", parseDecimal);
  }

  reference(): EntryReference {
    return this.#next("CONTEXT@SEQUENCE", (word) => {
      const escaped = word.length <= 3 * limits.recordBytesMax ? parseReference(word) : undefined;
      const contextId = escaped && unescapeContextId(escaped.contextId);
      return escaped && contextId !== undefined ? { contextId, sequence: escaped.sequence } : undefined;
    });
  }

  hash(): Hash {
    return this.#next("a hash", (word) => (/^[0-9a-f]{64}$/.test(word) ? unhex(word) : undefined));
  }

  oneOf<Word extends string>(words: readonly Word[]): Word {
    return this.#next(`one of ${words.join(", ")}`, (word) => words.find((each) => each === word));
  }

  end(): void {
    if (this.#rest.length > 0) throw this.#malformed(`has too many fields on line ${this.#lineNumber}`);
  }

  #next<T>(expected: string, parse: (word: string) => T | undefined): T {
    const word = this.#rest.shift() ?? "";
    const value = word === "" ? undefined : parse(word);
    if (value === undefined)
      throw this.#malformed(`has ${quote(word)} on line ${this.#lineNumber}, not ${expected}`);
    return value;
  }
}

function bytesOf(word: string): Uint8Array | undefined {
  return word === emptyField ? new Uint8Array(0) : unbase64(word);
}
