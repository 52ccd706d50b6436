import { ConnectionError, errorCode } from "./frames.ts";

/**
 * The length of the code of each byte, and of the end mark. The code is canonical, so the lengths define it.
 * [RFC 7541, appendix B](https://www.rfc-editor.org/rfc/rfc7541#appendix-B)
 */
const codeBits = [
  13, 23, 28, 28, 28, 28, 28, 28, 28, 24, 30, 28, 28, 30, 28, 28, 28, 28, 28, 28, 28, 28, 30, 28, 28, 28, 28,
  28, 28, 28, 28, 28, 6, 10, 10, 12, 13, 6, 8, 11, 10, 10, 8, 11, 8, 6, 6, 6, 5, 5, 5, 6, 6, 6, 6, 6, 6, 6, 7,
  8, 15, 6, 12, 10, 13, 6, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 8, 7, 8, 13, 19,
  13, 14, 6, 15, 5, 6, 5, 6, 5, 6, 6, 6, 5, 7, 7, 6, 6, 6, 5, 6, 7, 6, 5, 5, 6, 7, 7, 7, 7, 7, 15, 11, 14, 13,
  28, 20, 22, 20, 20, 22, 22, 22, 23, 22, 23, 23, 23, 23, 23, 24, 23, 24, 24, 22, 23, 24, 23, 23, 23, 23, 21,
  22, 23, 22, 23, 23, 24, 22, 21, 20, 22, 22, 23, 23, 21, 23, 22, 22, 24, 21, 22, 23, 23, 21, 21, 22, 21, 23,
  22, 23, 23, 20, 22, 22, 22, 23, 22, 22, 23, 26, 26, 20, 19, 22, 23, 22, 25, 26, 26, 26, 27, 27, 26, 24, 25,
  19, 21, 26, 27, 27, 26, 27, 24, 21, 21, 26, 26, 28, 27, 27, 27, 20, 24, 20, 21, 22, 21, 21, 23, 22, 22, 25,
  25, 24, 24, 26, 23, 26, 27, 26, 26, 27, 27, 27, 27, 27, 28, 27, 27, 27, 27, 27, 26, 30,
];
const endMark = 256;
const bitsMin = 5;
const bitsMax = 30;

/** The symbols of each length, in the order of their codes. */
const symbolsByBits = Array.from({ length: bitsMax + 1 }, (): number[] => []);
codeBits.forEach((bits, symbol) => symbolsByBits[bits]?.push(symbol));

const scratch = Buffer.allocUnsafe(4096);

/** Returns the text of Huffman-coded bytes, one character for each byte. Throws ConnectionError. */
export function decodeHuffman(bytes: Uint8Array, start: number, end: number): string {
  const lengthMax = Math.ceil(((end - start) * 8) / bitsMin);
  const text = lengthMax <= scratch.length ? scratch : Buffer.allocUnsafe(lengthMax);
  let length = 0;
  let bits = 0;
  /** How far the bits of this symbol are beyond the first code of their length. */
  let rank = 0;
  for (let at = start; at < end; at += 1) {
    const byte = bytes[at] ?? 0;
    for (let shift = 7; shift >= 0; shift -= 1) {
      rank = (rank << 1) | ((byte >> shift) & 1);
      bits += 1;
      if (bits < bitsMin) continue;
      const symbols = symbolsByBits[bits] ?? [];
      if (rank >= symbols.length) {
        rank -= symbols.length;
        continue;
      }
      const symbol = symbols[rank] ?? endMark;
      if (symbol === endMark) throw new ConnectionError(errorCode.compression, "a header contains EOS");
      text[length++] = symbol;
      bits = rank = 0;
    }
  }
  const padding = (1 << bits) - 1;
  if (bits > 7 || ((bytes[end - 1] ?? 0) & padding) !== padding)
    throw new ConnectionError(errorCode.compression, "a header has wrong Huffman padding");
  return text.toString("latin1", 0, length);
}
