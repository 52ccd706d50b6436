/** Servers and proxies refuse larger headers. */
const lengthMax = 12 * 1024;

/**
 * Returns a token as it is sent, without blanks around it or "Bearer" before it; empty for none. Throws a TypeError, which never
 * repeats the text, if it cannot be a token.
 */
export function bearerText(given: unknown): string {
  if (given === undefined || given === null) return "";
  if (typeof given !== "string") throw new TypeError(`a token is text, and this is of type ${typeof given}`);
  const text = given.trim().replace(/^bearer +/i, "");
  if (text.length > lengthMax)
    throw new TypeError(`a token has at most ${lengthMax} characters, and this has ${text.length}`);
  const at = text.search(/[^!-~]/);
  if (at < 0) return text;
  throw new TypeError(`a token is one word of ASCII, and character ${at + 1} of this does not fit`);
}
