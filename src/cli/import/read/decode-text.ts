import { isAscii, isUtf8 } from "node:buffer";
import { countLineBreaks, LineError } from "./record.ts";

/**
 * Yields the text of UTF-8. If the first character outside ASCII is not UTF-8 and `onWindows1252` is given, it is called and the input
 * is read as Windows-1252. Any other invalid byte throws {@link LineError}, after the text before it.
 */
export async function* decodeText(
  source: AsyncIterable<Uint8Array>,
  onWindows1252?: () => Promise<void>,
): AsyncGenerator<string, void> {
  let fallback: TextDecoder | undefined;
  let [line, wasAscii] = [1, true];
  for await (const bytes of inWholeCharacters(source)) {
    if (fallback !== undefined) {
      yield fallback.decode(bytes);
      continue;
    }
    const valid = bytes.subarray(0, validLength(bytes));
    const text = valid.toString();
    wasAscii &&= isAscii(valid);
    line += countLineBreaks(text);
    yield text;
    if (valid.length === bytes.length) continue;
    if (!wasAscii || onWindows1252 === undefined)
      throw new LineError(
        line,
        "the text is not UTF-8; save it as UTF-8, or name its encoding with --encoding",
      );
    await onWindows1252();
    fallback = new TextDecoder("windows-1252");
    yield fallback.decode(bytes.subarray(valid.length));
  }
}

/** Yields the text of an input whose encoding the user has named, as UTF-8. */
export async function* transcode(
  source: AsyncIterable<Uint8Array>,
  encoding: string,
): AsyncGenerator<Uint8Array, void> {
  const decoder = new TextDecoder(encoding as Bun.Encoding, { fatal: true });
  for await (const bytes of source) yield Buffer.from(decoder.decode(bytes, { stream: true }));
  yield Buffer.from(decoder.decode());
}

/** No chunk ends within a character of UTF-8, or between CR and LF. */
async function* inWholeCharacters(source: AsyncIterable<Uint8Array>): AsyncGenerator<Buffer, void> {
  let rest: Buffer = Buffer.alloc(0);
  for await (const chunk of source) {
    const bytes = Buffer.concat([rest, chunk]);
    const tail = bytes.subarray(-3);
    const lead =
      tail.at(-1) === 0x0d ? tail.length - 1 : tail.findLastIndex((byte) => byte < 0x80 || byte >= 0xc0);
    const isOpen = tail[lead] === 0x0d || (tail[lead] ?? 0) >= 0xc0;
    const end = isOpen ? bytes.length - tail.length + lead : bytes.length;
    rest = bytes.subarray(end);
    yield bytes.subarray(0, end);
  }
  yield rest;
}

function validLength(bytes: Buffer): number {
  if (isUtf8(bytes)) return bytes.length;
  const repaired = Buffer.from(bytes.toString());
  let length = 0;
  while (length < bytes.length && bytes[length] === repaired[length]) length += 1;
  // The invalid bytes may begin like the replacement character.
  while (!isUtf8(bytes.subarray(0, length))) length -= 1;
  return length;
}
