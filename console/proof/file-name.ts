import { encodeUtf8 } from "../../src/core/utf8.ts";

/** File systems allow 255, and browsers add to a name. */
const nameBytesMax = 200;

/**
 * Returns a name that is one visible file on every system, and no option of a command. It keeps every script, and has the code of a
 * sign that some system forbids, such as `_3F` for `?`. A long one keeps its end.
 */
export function fileName(name: string): string {
  const safe = name
    .replaceAll(/[\s/\\:@]+/gu, "-")
    .replaceAll(/[*?"<>|%~\p{C}]/gu, (sign) => `_${sign.codePointAt(0)?.toString(16).toUpperCase()}`);
  const end = new TextDecoder().decode(encodeUtf8(safe).slice(-nameBytesMax));
  return end.replace(/^[\ufffd.-]+/, "") || "download";
}
