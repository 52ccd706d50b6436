/**
 * Tells the kinds of evidence apart, for the command line and the console.
 *
 * @module
 */

import { limits } from "../../core/limits.ts";
import { fileText } from "../../core/text-file.ts";
import { isChain } from "../../core/tlog/chain-file.ts";
import { fileLimits } from "./file.ts";

/** A `proof` is of one entry, or of the head of one context. */
export type EvidenceKind = "proof" | "chain" | "conversation";

/** Enough for the first line of a chain in UTF-16, and whole code units. */
export const beginningBytes = 48;

/** A proof may take twice its room in UTF-16. The others have one limit in any encoding. */
const bytesMax: Readonly<Record<EvidenceKind, number>> = {
  proof: 2 * limits.evidenceBytesMax,
  chain: limits.chainBytesMax,
  conversation: fileLimits.bytes,
};

/** The beginning of a file is enough. Only the evidence of a conversation begins like HTML. */
export function kindOf(text: string): EvidenceKind {
  if (isChain(text)) return "chain";
  return text.trimStart().startsWith("<") ? "conversation" : "proof";
}

/** Returns the size limit of a file from its first {@link beginningBytes}. */
export function bytesMaxOf(beginning: Uint8Array): number {
  return bytesMax[kindOf(fileText(beginning) ?? "")];
}
