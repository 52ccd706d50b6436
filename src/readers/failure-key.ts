/**
 * The text by which failures are grouped: the beginning of an error, without the ids and numbers in which its occurrences differ.
 *
 * @module
 */

const keyLengthMax = 200;
/** Leaves room for the ids that the key drops. */
const readLengthMax = 500;
/** A shorter first line, such as "Error" or "{", does not tell what went wrong. */
const headlineLengthMin = 10;
const omission = "…";

/** Codex puts it before the exit code of a command. */
const commandHeader = /^(?:(?:Chunk ID|Wall time): .*\n)+/;
/** With the punctuation inside numbers, ids and mail addresses. */
const words = /\w+(?:[-+.@]\w+)*/g;
const quantity = /^[\d.-]+[a-z]{0,3}$/i;
const hexadecimal = /^[\da-f-]{7,}$/i;
/** Names such as gpt-4o, utf-8 and base64 have fewer digits. */
const threeDigits = /\d\D*\d\D*\d/;
const generatedId = /(?=[a-z\d]*\d)[a-z\d]{16}/i;
const codeLabel = /(?:code|status|errno|error|http|returned)\W{0,4}$/i;
const httpStatus = /^[45]\d\d$/;
const reasonPhrase = /^:? \(?[A-Z]/;

/** Empty for a failure without a text. */
export function failureKeyOf(error: string | undefined): string {
  const text = headlineOf((error ?? "").slice(0, readLengthMax).replace(commandHeader, "").trim()).replaceAll(
    /[\s\p{Cc}]+/gu,
    " ",
  );
  const key = text.replaceAll(words, (word, at: number) =>
    varies(word) && !isErrorCode(word, text, at) ? omission : word,
  );
  return (key.length > keyLengthMax ? key.slice(0, keyLengthMax - 1) + omission : key).toWellFormed();
}

/** Drops a stack or a command's output. */
function headlineOf(text: string): string {
  const line = text.split("\n", 1)[0]?.trimEnd() ?? "";
  return line.length < headlineLengthMin || /[:{[]$/.test(line) ? text : line;
}

function varies(word: string): boolean {
  if (word.includes("@")) return true;
  return /\d/.test(word) && [quantity, threeDigits, hexadecimal, generatedId].some((form) => form.test(word));
}

function isErrorCode(word: string, text: string, at: number): boolean {
  if (!/^\d{1,3}$/.test(word)) return false;
  if (codeLabel.test(text.slice(0, at))) return true;
  return httpStatus.test(word) && (at === 0 || reasonPhrase.test(text.slice(at + word.length)));
}
