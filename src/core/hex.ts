import { encodeUtf8, textIfUtf8 } from "./utf8.ts";

/** Returns bytes as lower-case hexadecimal digits. */
export function hex(bytes: Uint8Array): string {
  return bytes.toHex();
}

/** Returns the bytes of lower-case hexadecimal digits, or undefined if `text` is anything else. */
export function unhex(text: string): Uint8Array | undefined {
  return text.length % 2 === 0 && /^[0-9a-f]*$/.test(text) ? Uint8Array.fromHex(text) : undefined;
}

/** Returns a text in a form that needs no escaping in a URL or a shell. */
export function hexOfText(text: string): string {
  return hex(encodeUtf8(text));
}

/** Returns undefined unless the digits are those of a text of at most `bytesMax` bytes. */
export function textOfHex(text: string | undefined, bytesMax = Infinity): string | undefined {
  const bytes = text === undefined || text.length > 2 * bytesMax ? undefined : unhex(text);
  return bytes && textIfUtf8(bytes);
}
