import { textEncodingOf } from "../core/text-file.ts";
import { textIfUtf8, encodeUtf8 } from "../core/utf8.ts";

const lineFeed = 0x0a;

/**
 * Yields the lines of a stream of UTF-8 bytes, without their ends; a last line needs none. Throws an
 * Error that names the line if one is longer than `lineBytesMax` or not UTF-8.
 */
export async function* readLines(
  source: AsyncIterable<Uint8Array>,
  lineBytesMax: number,
): AsyncGenerator<{ readonly number: number; readonly text: string }, void> {
  let number = 0;
  let parts: Uint8Array[] = [];
  let size = 0;
  const take = (part: Uint8Array): void => {
    size += part.length;
    if (size > lineBytesMax) throw new Error(`line ${number + 1} is longer than ${lineBytesMax} bytes`);
    parts.push(part);
  };
  const finish = (): { number: number; text: string } => {
    number += 1;
    const text = textIfUtf8(Buffer.concat(parts))?.replace(/\r$/, "");
    if (text === undefined) throw new Error(`line ${number} is not UTF-8; save the file as UTF-8`);
    parts = [];
    size = 0;
    return { number, text };
  };
  for await (const chunk of source) {
    let start = 0;
    for (let end = chunk.indexOf(lineFeed); end !== -1; end = chunk.indexOf(lineFeed, start)) {
      take(chunk.subarray(start, end));
      yield finish();
      start = end + 1;
    }
    // A copy: the source may use its buffer again.
    if (start < chunk.length) take(chunk.slice(start));
  }
  if (size > 0) yield finish();
}

/** Returns the next piece in UTF-8; without bytes, what is left at the end. */
type Decode = (bytes?: Uint8Array) => Uint8Array;

const utf8Mark = [0xef, 0xbb, 0xbf];

/** Yields text as UTF-8 without a byte-order mark, whether it comes so or, as some Windows programs write it, in UTF-16. */
export async function* asUtf8(source: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void> {
  let start: Uint8Array = new Uint8Array(0);
  let decode: Decode | undefined;
  for await (const chunk of source) {
    if (decode !== undefined) {
      yield decode(chunk);
      continue;
    }
    start = Buffer.concat([start, chunk]);
    if (start.length < utf8Mark.length) continue;
    decode = decoderFor(start);
    yield decode(start);
  }
  yield decode === undefined ? decoderFor(start)(start) : decode();
}

function decoderFor(start: Uint8Array): Decode {
  const encoding = textEncodingOf(start);
  if (encoding !== "utf-8") {
    const decoder = new TextDecoder(encoding, { fatal: true });
    return (bytes) => encodeUtf8(decoder.decode(bytes, { stream: bytes !== undefined }));
  }
  let skip = utf8Mark.every((byte, index) => start[index] === byte) ? utf8Mark.length : 0;
  return (bytes = new Uint8Array(0)) => {
    const rest = bytes.subarray(skip);
    skip = 0;
    return rest;
  };
}
