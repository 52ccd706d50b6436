import { encodeUtf8, withoutControls } from "./utf8.ts";

/** Returns a command for a POSIX shell in which every word is text, and can be read as it will be run. */
export function commandLine(words: readonly string[]): string {
  const byte = (value: number): string => `\\x${value.toString(16).padStart(2, "0")}`;
  const quoted = (word: string): string => {
    if (/^[\w@%+:,./-][\w@%+=:,./-]*$/.test(word)) return word;
    if (withoutControls(word) === word && !/[\n\\]/.test(word)) return `'${word.replaceAll("'", "'\\''")}'`;
    return `$'${word.replaceAll(/[^\w ./=-]/gu, (char) => Array.from(encodeUtf8(char), byte).join(""))}'`;
  };
  return words.map(quoted).join(" ");
}
