import { checkComplete, verifyChain, type VerifyChainOptions } from "../client/chain.ts";
import type { ProvenEvidence } from "../client/evidence.ts";
import { fileLimits, isPage } from "../conversations/evidence/file.ts";
import { limits } from "../core/limits.ts";
import { fileText } from "../core/text-file.ts";
import { isChain } from "../proofs/tlog/chain-file.ts";
import { chainJson, chainText } from "./chain-text.ts";
import type { CliIo } from "./cli-io.ts";
import { InputError } from "./errors.ts";
import { readInput, textIn } from "./input.ts";
import type { TimedEvidence } from "./verify-evidence.ts";

/** Enough for the first line of a chain in UTF-16, and whole code units. */
const beginningBytes = 48;

/** Returns evidence of an entry, a chain or a conversation, each within its own limit. Throws {@link InputError}. */
export async function readEvidence(io: CliIo, path: string): Promise<string> {
  const parts: Uint8Array[] = [];
  let size = 0;
  let bytesMax: number = limits.evidenceBytesMax;
  for await (const part of readInput(io, path)) {
    parts.push(part.slice());
    size += part.length;
    if (size > bytesMax) {
      const beginning = fileText(Buffer.concat(parts, beginningBytes)) ?? "";
      if (isChain(beginning)) bytesMax = limits.chainBytesMax;
      if (isPage(beginning)) bytesMax = fileLimits.bytes;
    }
    if (size > bytesMax) throw new InputError(path, `it has more than ${bytesMax} bytes`);
  }
  return textIn(path, Buffer.concat(parts));
}

/** Prints a verified chain. An incomplete one is printed too, before it is refused. `timed` checks the stamp of a context. */
export async function printChain(
  io: CliIo,
  text: string,
  { json, ...options }: VerifyChainOptions & { readonly json: boolean },
  timed: (context: ProvenEvidence) => TimedEvidence,
): Promise<void> {
  const proven = await verifyChain(text, { ...options, acceptIncomplete: true });
  const chain = { ...proven, contexts: proven.contexts.map(timed) };
  try {
    await io.stdout.write(json ? chainJson(chain) : chainText(chain));
  } finally {
    // Also if the reader has closed standard output, which alone is a success.
    if (options.acceptIncomplete !== true) checkComplete(chain);
  }
}
