import { type ProvenChain, verifyChain } from "../../src/client/chain.ts";
import { type ProvenEvidence, verifyEvidence } from "../../src/client/evidence.ts";
import { readFailure } from "../../src/client/failure.ts";
import { hasEvidenceBlock } from "../../src/answers/evidence/file.ts";
import { beginningBytes, bytesMaxOf, kindOf } from "../../src/answers/evidence/kind.ts";
import { type Report, reportOf } from "../../src/answers/evidence/report.ts";
import { refusalOf, verifyConversation } from "../../src/answers/evidence/verify.ts";
import { defined } from "../../src/core/defined.ts";
import { asError } from "../../src/core/errors.ts";
import { limits } from "../../src/core/limits.ts";
import { decodeTextFile } from "../../src/core/text-file.ts";
import { parseEvidence } from "../../src/core/tlog/evidence.ts";
import { keysFor } from "../../src/core/tlog/node-key.ts";
import { parsePolicy } from "../../src/core/tlog/policy.ts";
import { formatVerifierKey } from "../../src/core/tlog/verifier-key.ts";
import { pageHasher } from "../proof/hasher.ts";
import { keysIn } from "../proof/keys.ts";
import { size } from "../shell/format.ts";
import { generationsIn } from "./generations.ts";

/** `key` is keys or a policy. */
export type Part = "evidence" | "key" | "payload";
/** Files, or text that was pasted. An empty text is not given. */
export type Given = Readonly<Partial<Record<Part, Blob | string>>>;

export interface Choices {
  readonly acceptIncomplete?: boolean;
  /** Refuses an extract of a conversation. */
  readonly complete?: boolean;
  readonly requireCosignedContext?: boolean;
  /** `N`, or `CONTEXT@N` on each line. */
  readonly generations?: string;
}

export interface ChainVerdict {
  readonly kind: "chain";
  readonly chain: ProvenChain;
  /** False for an incomplete chain, unless the reader has chosen to accept one. */
  readonly isAccepted: boolean;
}

export interface ConversationVerdict {
  readonly kind: "conversation";
  readonly report: Report;
  readonly isExtract: boolean;
  /** True if nothing else is wrong, but this version cannot confirm the file's page. */
  readonly isDisputed: boolean;
  /** False if the file's page differs or is disputed, or if it lacks something and the reader has not chosen to accept that. */
  readonly isAccepted: boolean;
}

/** `refused` is evidence that is intact, and does not meet the reader's choices. */
export type Verdict =
  | (ProvenEvidence & { readonly kind: "match" })
  | ChainVerdict
  | ConversationVerdict
  | { readonly kind: "mismatch" | "refused"; readonly message: string };

const refusals = ["GENERATION_NOT_ACCEPTED", "CONTEXT_NOT_COSIGNED"];
const mismatches = ["EVIDENCE_MISMATCH", "SIGNATURE_INVALID", "QUORUM_NOT_MET"];

/** Any line of a policy, so that one which is cut short is refused, and not read as keys without a quorum. */
const policyLine = /^\s*(?:quorum\s|(?:log|witness\s+\S+)\s+\S+\+[0-9a-f]{8}\+)/m;

/** Returns undefined while the evidence or the key is missing. Rejects if something cannot be read or checked. */
export async function verdictOf(given: Given, choices: Choices = {}): Promise<Verdict | undefined> {
  const hasher = await pageHasher();
  const evidence = given.evidence && (await evidenceIn(given.evidence));
  const trusted = given.key ? await textOf("key", given.key) : "";
  const policy = policyLine.test(trusted) ? trusted : undefined;
  const signers = given.key && (policy ? parsePolicy(policy, hasher).logs : keysIn(trusted, hasher));
  if (signers && signers.length === 0)
    throw new Error("The policy names no log. Add a line `log KEY`, with what `converge-ledger key` prints.");
  const payload = given.payload ? await bytesOf("payload", given.payload) : undefined;
  const acceptGeneration = generationsIn(choices.generations ?? "");
  const { requireCosignedContext, acceptIncomplete = false } = choices;
  if (!evidence || !signers) return undefined;
  if (policy === undefined && (acceptGeneration !== undefined || requireCosignedContext))
    throw new Error(
      `${requireCosignedContext ? "Requiring a cosigned context" : "Accepting a generation"} needs a policy that names witnesses. Give one in place of the key.`,
    );
  const keys = (evidence.origin === undefined ? signers : keysFor(evidence.origin, signers, hasher)).map(
    ({ name, publicKey }) => formatVerifierKey(name, publicKey, hasher),
  );
  const options = { keys, hasher, ...defined({ policy, payload, acceptGeneration, requireCosignedContext }) };
  try {
    if (evidence.origin !== undefined)
      return { ...(await verifyEvidence(evidence.text, options)), kind: "match" };
    if (kindOf(evidence.text) === "conversation") {
      if (payload !== undefined) throw new Error("A conversation has its payloads. Clear that field.");
      const verified = await verifyConversation(evidence.text, options);
      const isIntact = refusalOf(verified, choices) === undefined;
      return {
        kind: "conversation",
        report: reportOf(verified, false, choices),
        isExtract: verified.reading.extract !== undefined,
        isDisputed: isIntact && verified.isDisputed,
        isAccepted: isIntact && !verified.isDisputed,
      };
    }
    const chain = await verifyChain(evidence.text, { ...options, acceptIncomplete: true });
    return { kind: "chain", chain, isAccepted: chain.complete || acceptIncomplete };
  } catch (cause) {
    const { reason, field, message } = readFailure(cause);
    if (refusals.includes(reason)) return { kind: "refused", message: asError(cause).message };
    const isBrokenFile = evidence.origin === undefined && reason.endsWith("_MALFORMED");
    if (!mismatches.includes(reason) && !isBrokenFile) throw cause;
    if (field === "key")
      throw new Error(
        `No signature was checked: ${message}. Ask the operator for the key that signed it, not the sender of the file.`,
        {
          cause,
        },
      );
    const isPasted = field === "payload" && typeof given.payload === "string";
    const hint = isPasted ? "; pasting can change line ends, so try the payload as a file" : "";
    return { kind: "mismatch", message: message + hint };
  }
}

/** A chain or a conversation has no single origin. */
async function evidenceIn(given: Blob | string): Promise<{ text: string; origin?: string }> {
  // A selection rarely ends exactly where the file does.
  const text = await textOf("evidence", typeof given === "string" ? `${given.trim()}\n` : given);
  const kind = kindOf(text);
  if (kind === "chain" || (kind === "conversation" && hasEvidenceBlock(text))) return { text };
  try {
    if (kind === "conversation")
      throw new Error("This page has no evidence inside, or was saved again by a program");
    const [origin = ""] = parseEvidence(text).checkpoint.split("\n", 1);
    return { text, origin };
  } catch (cause) {
    throw new Error(
      `${asError(cause).message}. Give the whole .tlog-proof file, .chain file or .html file, unchanged.`,
      {
        cause,
      },
    );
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
  const beginning = part === "evidence" ? await read(part, blob.slice(0, beginningBytes)) : new Uint8Array();
  const bytesMax = part === "payload" ? limits.payloadBytesMax : bytesMaxOf(beginning);
  if (blob.size > bytesMax)
    throw new Error(
      `The ${part} is larger than ${size(bytesMax)}, which no ${part} is. Choose another file.`,
    );
  return await read(part, blob);
}

async function read(part: Part, blob: Blob): Promise<Uint8Array> {
  try {
    return new Uint8Array(await blob.arrayBuffer());
  } catch (cause) {
    throw new Error(`The ${part} cannot be read. Choose the file again.`, { cause });
  }
}
