import { verifyEd25519 } from "../../src/client/ed25519.ts";
import { asError } from "../../src/core/errors.ts";
import { limits } from "../../src/core/limits.ts";
import { decodeTextFile } from "../../src/core/text-file.ts";
import {
  type EvidenceFile,
  type OpenedEvidence,
  openEvidence,
  parseEvidence,
} from "../../src/proofs/tlog/evidence.ts";
import { pageHasher } from "../proof/hasher.ts";
import { keysFor, keysIn } from "../proof/keys.ts";
import { size } from "../shell/format.ts";

export type Part = "evidence" | "key" | "payload";
/** Files, or text that was pasted. An empty text is not given. */
export type Given = Readonly<Partial<Record<Part, Blob | string>>>;
export type Verdict = OpenedEvidence | { readonly kind: "mismatch"; readonly message: string };

/** Returns undefined while the evidence or the key is missing. Rejects if something cannot be read or checked. */
export async function verdictOf(given: Given): Promise<Verdict | undefined> {
  const hasher = await pageHasher();
  const file = given.evidence && (await evidenceIn(given.evidence));
  const keys = given.key && keysIn(await textOf("key", given.key), hasher);
  const payload = given.payload ? await bytesOf("payload", given.payload) : undefined;
  if (!file || !keys) return undefined;
  const [origin = ""] = file.checkpoint.split("\n", 1);
  const opened = openEvidence(file, { keys: keysFor(origin, keys, hasher), payload, hasher });
  if (opened.kind === "mismatch") {
    if (opened.part === "key")
      throw new Error(
        `No signature was checked: ${opened.message}. Ask the operator for the key that signed it.`,
      );
    if (opened.part === "payload" && typeof given.payload === "string")
      return {
        ...opened,
        message: `${opened.message}; pasting can change line ends, so try the payload as a file`,
      };
    return opened;
  }
  for (const signature of opened.signatures)
    if (!(await verifyEd25519(signature)))
      return { kind: "mismatch", message: "the signature of the checkpoint is wrong" };
  return opened;
}

async function evidenceIn(given: Blob | string): Promise<EvidenceFile> {
  // A selection rarely ends exactly where the file does.
  const text = await textOf("evidence", typeof given === "string" ? `${given.trim()}\n` : given);
  try {
    return parseEvidence(text);
  } catch (cause) {
    throw new Error(`${asError(cause).message}. Give the whole .tlog-proof file, unchanged.`, { cause });
  }
}

async function textOf(part: Part, given: Blob | string): Promise<string> {
  const bytes = await bytesOf(part, given);
  try {
    return decodeTextFile(bytes);
  } catch (cause) {
    throw new Error(`The ${part} is not text in UTF-8 or UTF-16. Choose another file.`, { cause });
  }
}

async function bytesOf(part: Part, given: Blob | string): Promise<Uint8Array> {
  const blob = typeof given === "string" ? new Blob([given]) : given;
  // UTF-16 takes twice the room.
  const bytesMax = part === "payload" ? limits.payloadBytesMax : 2 * limits.evidenceBytesMax;
  if (blob.size > bytesMax)
    throw new Error(
      `The ${part} is larger than ${size(bytesMax)}, which no ${part} is. Choose another file.`,
    );
  try {
    return new Uint8Array(await blob.arrayBuffer());
  } catch (cause) {
    throw new Error(`The ${part} cannot be read. Choose the file again.`, { cause });
  }
}
