/**
 * Signed notes: text and the signatures below it. [C2SP signed-note](https://c2sp.org/signed-note)
 *
 * @module
 */

import { refused } from "../reasons.ts";
import { assert } from "../assert.ts";
import { base64, unbase64 } from "../base64.ts";
import { type LedgerError, quote } from "../errors.ts";
import { limits } from "../limits.ts";
import { asWritten, changeIn } from "../text-file.ts";
import { encodeUtf8, utf8Length } from "../utf8.ts";
import { generationsText } from "./origin.ts";
import { isKeyName, signerName, type VerifierKey } from "./verifier-key.ts";

export interface Note {
  /** What is signed: the UTF-8 bytes of it, the last newline included. */
  readonly text: string;
  readonly signatures: readonly NoteSignature[];
}

export interface NoteSignature {
  /** Of the key. */
  readonly name: string;
  /** 32 bits. */
  readonly keyId: number;
  readonly signature: Uint8Array;
}

const signaturePrefix = "\u2014 ";
const keyIdBytes = 4;

/** Returns the note of a text that ends in a newline. */
export function formatNote(text: string, signatures: readonly NoteSignature[]): string {
  assert(text.endsWith("\n"), "the text of a note ends in a newline");
  let note = `${text}\n`;
  for (const { name, keyId, signature } of signatures) {
    assert(isKeyName(name), "a key has a name that can be written into a note");
    const bytes = new Uint8Array(keyIdBytes + signature.length);
    new DataView(bytes.buffer).setUint32(0, keyId);
    bytes.set(signature, keyIdBytes);
    note += `${signaturePrefix}${name} ${base64(bytes)}\n`;
  }
  return note;
}

/**
 * Returns what a note is made of; {@link formatNote} makes the same bytes of it again, without what {@link asWritten} undoes.
 * Says nothing about who signed. Throws INVALID_ARGUMENT.
 */
export function parseNote(received: string): Note {
  // Characters first: counting bytes takes as long as the text is.
  if (received.length > limits.noteBytesMax || utf8Length(received) > limits.noteBytesMax)
    throw malformed(`has more than ${limits.noteBytesMax} bytes`);
  const note = asWritten(received);
  if (!note.isWellFormed()) throw malformed("is not valid Unicode");
  if (/[\0-\u0009\u000b-\u001f]/.test(note)) throw malformed(changeIn(note) ?? "has a control character");
  const blank = note.lastIndexOf("\n\n");
  if (blank < 0) throw malformed("has no blank line before its signatures");
  if (!note.endsWith("\n") || blank + 2 === note.length)
    throw malformed(changeIn(note) ?? "does not end in a signature line");
  const lines = note.slice(blank + 2, -1).split("\n");
  if (lines.length > limits.noteSignaturesMax)
    throw malformed(`has ${lines.length} signatures, more than ${limits.noteSignaturesMax}`);
  return { text: note.slice(0, blank + 1), signatures: lines.map(parseSignature) };
}

function parseSignature(line: string): NoteSignature {
  const space = line.indexOf(" ", signaturePrefix.length);
  const name = line.slice(signaturePrefix.length, space);
  if (!line.startsWith(signaturePrefix) || space < 0 || !isKeyName(name))
    throw malformed(`has ${quote(line)} where a signature line should be`);
  const bytes = unbase64(line.slice(space + 1));
  if (bytes === undefined || bytes.length <= keyIdBytes)
    throw malformed(`has a signature of ${quote(name)} that is not base64 of a key id and a signature`);
  const keyId = new DataView(bytes.buffer).getUint32(0);
  return { name, keyId, signature: bytes.slice(keyIdBytes) };
}

function malformed(fault: string): LedgerError {
  return refused("NOTE_MALFORMED", `Signed note ${fault}`);
}

/** An Ed25519 signature that is to be verified. */
export interface SignatureToVerify {
  readonly publicKey: Uint8Array;
  readonly message: Uint8Array;
  readonly signature: Uint8Array;
  readonly key: VerifierKey;
}

export interface MatchedSignatures {
  /** At least one. The note counts only if every one of them verifies. */
  readonly signatures: readonly SignatureToVerify[];
  /** Those by keys that were not given, as `<name>+<key id>`. Nothing is known about them, and they change nothing. */
  readonly unknown: readonly string[];
}

/**
 * Returns the signatures of a note that are to be verified with `keys`, or a sentence that says why the note does not
 * count: its signers are the keys whose name is `origin`, and one of them at least must be given.
 * [C2SP signed-note](https://c2sp.org/signed-note#signatures)
 */
export function matchKeys(
  note: Note,
  origin: string,
  keys: readonly VerifierKey[],
): MatchedSignatures | string {
  const own = keys.filter(({ name }) => name === origin);
  if (own.length === 0) {
    const names = [...new Set(keys.map(({ name }) => name))].join(", ");
    const [why] = keys.flatMap(({ name }) => generationsText(origin, name) ?? []);
    const given = names === "" ? "no key was given" : `the key is of ${names}`;
    return `the checkpoint is of ${origin}, and ${given}${why === undefined ? "" : `; ${why}`}`;
  }
  const message = encodeUtf8(note.text);
  const signatures: SignatureToVerify[] = [];
  const unknown: string[] = [];
  for (const { name, keyId, signature } of note.signatures) {
    const key = own.find((candidate) => candidate.name === name && candidate.keyId === keyId);
    if (key === undefined) unknown.push(signerName({ name, keyId }));
    else if (signatures.some((other) => other.key === key))
      return `${signerName({ name, keyId })} signed twice`;
    else signatures.push({ publicKey: key.publicKey, message, signature, key });
  }
  if (signatures.length > 0) return { signatures, unknown };
  return `the checkpoint is signed by ${unknown.join(", ")}, and no such key was given`;
}
