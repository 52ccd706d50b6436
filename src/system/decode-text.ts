/**
 * How a stream of bytes becomes text. No encoding is guessed, and nothing is repaired.
 *
 * @module
 */

import { textEncodingOf, withoutByteOrderMark } from "../core/text-file.ts";
import { unlessThrown } from "../core/unless-thrown.ts";

/** A line is not in the encoding in which it was read. */
export class EncodingError extends Error {
  override readonly name = "EncodingError";

  constructor(
    readonly line: number,
    /** Such as "is not UTF-8". */
    readonly fault: string,
  ) {
    super(`line ${line} ${fault}; save the file as UTF-8`);
  }
}

const markBytesMax = 3;
const lineFeed = 0x0a;
const carriageReturn = 0x0d;

/**
 * Yields text without a byte-order mark: in the `named` encoding, else in that of the mark, else in UTF-8. Throws
 * {@link EncodingError} after the lines before the fault. UTF-16 without a mark is often valid UTF-8 with zero bytes, so a zero is
 * a fault unless the encoding is named.
 */
export async function* decodeText(
  source: AsyncIterable<Uint8Array>,
  named?: string,
): AsyncGenerator<string, void> {
  let decoder: TextDecoder | undefined;
  let line = 1;
  let previous = "";
  for await (const { bytes, isLast } of withWholeMark(source)) {
    const unmarked = decoder === undefined ? withoutByteOrderMark(bytes) : bytes;
    decoder ??= new TextDecoder((named ?? textEncodingOf(bytes)) as Bun.Encoding, { fatal: true });
    const { text, isValid } = decodeLines(decoder, unmarked, isLast);
    const zeroAt = named === undefined ? text.indexOf("\0") : -1;
    const valid = zeroAt === -1 ? text : text.slice(0, zeroAt);
    line += countLineBreaks(valid) - Number(previous === "\r" && valid.startsWith("\n"));
    previous = valid.at(-1) ?? previous;
    yield valid;
    if (zeroAt !== -1)
      throw new EncodingError(line, "has a zero byte, as UTF-16 without a byte-order mark has");
    if (!isValid) throw new EncodingError(line, `is not ${decoder.encoding.toUpperCase()}`);
  }
}

/** Counts LF, CRLF and CR. */
export function countLineBreaks(text: string): number {
  return text.match(/\r\n?|\n/g)?.length ?? 0;
}

/** Yields the chunks, of which the first has all of a byte-order mark. */
async function* withWholeMark(
  source: AsyncIterable<Uint8Array>,
): AsyncGenerator<{ readonly bytes: Uint8Array; readonly isLast: boolean }, void> {
  let start: Uint8Array | undefined = new Uint8Array(0);
  for await (const chunk of source) {
    const bytes: Uint8Array = start === undefined ? chunk : Buffer.concat([start, chunk]);
    start = start !== undefined && bytes.length < markBytesMax ? bytes : undefined;
    if (start === undefined) yield { bytes, isLast: false };
  }
  yield { bytes: start ?? new Uint8Array(0), isLast: true };
}

/** Returns the text up to the first invalid line. A decoder does not tell where it has failed, so it gets one line at a time. */
function decodeLines(
  decoder: TextDecoder,
  bytes: Uint8Array,
  isLast: boolean,
): { text: string; isValid: boolean } {
  let text = "";
  let start = 0;
  do {
    const line = bytes.subarray(start, (start = lineEnd(bytes, start)));
    const stream = !isLast || start < bytes.length;
    const decoded = unlessThrown(() => decoder.decode(line, { stream }));
    if (decoded === undefined) return { text, isValid: false };
    text += decoded;
  } while (start < bytes.length);
  return { text, isValid: true };
}

/**
 * Returns the offset after the next line break and the control bytes behind it, such as its second byte in UTF-16. A chunk may
 * begin with those.
 */
function lineEnd(bytes: Uint8Array, start: number): number {
  const isControl = (at: number): boolean => (bytes[at] ?? Infinity) <= carriageReturn;
  let at = start;
  if (!isControl(at))
    while (at < bytes.length && bytes[at] !== lineFeed && bytes[at] !== carriageReturn) at += 1;
  while (isControl(at)) at += 1;
  return at;
}
