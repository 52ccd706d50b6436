import { decodeText } from "./decode-text.ts";

/**
 * Yields the lines of a stream that {@link decodeText} reads, without their ends; a last line needs none. Throws an Error that names
 * the line if one has more than `lineBytesMax` bytes of UTF-8, or is in another encoding.
 */
export async function* readLines(
  source: AsyncIterable<Uint8Array>,
  lineBytesMax: number,
): AsyncGenerator<{ readonly number: number; readonly text: string }, void> {
  let number = 0;
  let line = "";
  let size = 0;
  const take = (part: string): void => {
    size += Buffer.byteLength(part);
    if (size > lineBytesMax) throw new Error(`line ${number + 1} is longer than ${lineBytesMax} bytes`);
    line += part;
  };
  const finish = (): { number: number; text: string } => {
    number += 1;
    const text = line.replace(/\r$/, "");
    line = "";
    size = 0;
    return { number, text };
  };
  for await (const text of decodeText(source)) {
    let start = 0;
    for (let end = text.indexOf("\n"); end !== -1; end = text.indexOf("\n", start)) {
      take(text.slice(start, end));
      yield finish();
      start = end + 1;
    }
    take(text.slice(start));
  }
  if (size > 0) yield finish();
}
