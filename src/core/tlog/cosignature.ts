/**
 * What a witness signs: that at some time a checkpoint was the newest of a log that had only grown.
 * [C2SP tlog-cosignature](https://c2sp.org/tlog-cosignature)
 *
 * @module
 */

import { encodeUtf8 } from "../utf8.ts";
import type { Witness } from "./policy.ts";
import type { Note, NoteSignature, SignatureToVerify } from "./signed-note.ts";

export const timeBytes = 8;

export interface Cosignature extends SignatureToVerify {
  readonly witness: Witness;
  /** By the witness's clock, since 1970. */
  readonly seconds: bigint;
  /** As it stands in the note. */
  readonly line: NoteSignature;
}

export function cosignedMessage(checkpointText: string, seconds: bigint): Uint8Array {
  return encodeUtf8(`cosignature/v1\ntime ${seconds}\n${checkpointText}`);
}

/** Returns the signatures of a note that name the keys of these witnesses. They count once they are verified. */
export function cosignaturesOf({ text, signatures }: Note, witnesses: readonly Witness[]): Cosignature[] {
  return signatures.flatMap((line) => {
    const witness = witnesses.find(({ key }) => key.name === line.name && key.keyId === line.keyId);
    if (witness === undefined) return [];
    const seconds = line.signature
      .subarray(0, timeBytes)
      .reduce((sum, byte) => (sum << 8n) | BigInt(byte), 0n);
    const { key } = witness;
    const signed = { message: cosignedMessage(text, seconds), signature: line.signature.subarray(timeBytes) };
    return [{ witness, seconds, line, key, publicKey: key.publicKey, ...signed }];
  });
}
