import { checkComplete, verifyChain, type VerifyChainOptions } from "../client/chain.ts";
import { type ProvenEvidence, verifyEvidence } from "../client/evidence.ts";
import { beginningBytes, bytesMaxOf, kindOf } from "../answers/evidence/kind.ts";
import { defined } from "../core/defined.ts";
import type { EntryRecord, Metadata } from "../core/entry.ts";
import { hex } from "../core/hex.ts";
import { limits } from "../core/limits.ts";
import { refused } from "../core/reasons.ts";
import { verifyTimestamp } from "../record/proofs/timestamp-signature.ts";
import { parseEvidence } from "../core/tlog/evidence.ts";
import { inWords, type Words } from "../core/tlog/in-words.ts";
import type { HeadRecord } from "../core/tlog/records.ts";
import { signerName } from "../core/tlog/verifier-key.ts";
import { readAll } from "../system/tasks/read-all.ts";
import { chainJson, chainText, signatureFacts } from "./chain-text.ts";
import type { CliIo } from "./cli-io.ts";
import type { EvidenceChoice } from "./commands/verify.ts";
import { InputError } from "./errors.ts";
import { readInput, readText, textIn } from "./input.ts";
import { escapeText, pairText, timeText } from "./text.ts";
import type { Tools } from "./tools.ts";
import { keyTextsFor, readKeyOptions } from "./verify-files.ts";

/** A stamp whose signature is right. */
interface SignedTime {
  readonly timeMs: number;
  readonly authority: string;
  readonly isTrusted: boolean;
}

export type TimedEvidence = ProvenEvidence & { readonly time: SignedTime | undefined };
type Proven = TimedEvidence & { readonly words: Words | undefined };

/** Verifies an evidence file with the given keys and prints what it proves. Asks no server. */
export async function verifyEvidenceFile(
  io: CliIo,
  tools: Tools,
  { file, keys, payload, policy: policyFile, timestampCa, ...choices }: EvidenceChoice,
  json: boolean,
): Promise<void> {
  const hasher = await tools.loadHasher();
  const given = await readKeyOptions(keys, hasher);
  if (await Bun.file(`${file}/check.sh`).exists())
    throw new InputError(file, "it is an export; check it with its check.sh, or name its proof.tlog-proof");
  const text = await readEvidence(io, file);
  const content = payload === undefined ? undefined : await readPayload(io, payload);
  const policy = policyFile === undefined ? undefined : await readText(io, policyFile);
  const roots = timestampCa === undefined ? undefined : await readText(io, timestampCa);
  const options = { ...choices, keys: given, hasher, json, ...defined({ payload: content, policy }) };
  const timed = (each: ProvenEvidence): TimedEvidence => ({ ...each, time: signedTime(each, roots) });
  const kind = kindOf(text);
  if (kind === "chain") return await printChain(io, text, options, timed);
  if (kind === "conversation")
    return await (await import("./verify-conversation.ts")).printConversation(io, text, options, timed);
  const [origin = ""] = parseEvidence(text).checkpoint.split("\n", 1);
  const signed = timed(
    await verifyEvidence(text, { ...options, keys: keyTextsFor([origin], given, hasher) }),
  );
  // Programs that read the output for evidence in one step get no lines that they do not know.
  const hasWords = signed.head !== undefined || policy !== undefined || (io.stdout.isTerminal && !json);
  const proven = {
    ...signed,
    words: hasWords ? inWords(signed, signed.subject.kind === "entry") : undefined,
  };
  await io.stdout.write(json ? provenJson(proven, content !== undefined) : provenText(proven, payload));
}

/** Returns evidence of an entry, a chain or a conversation, each within its own limit. Throws {@link InputError}. */
async function readEvidence(io: CliIo, path: string): Promise<string> {
  const parts: Uint8Array[] = [];
  let size = 0;
  for await (const part of readInput(io, path)) {
    parts.push(part.slice());
    size += part.length;
    const bytesMax = bytesMaxOf(Buffer.concat(parts.slice(0, beginningBytes), beginningBytes));
    if (size > bytesMax) throw new InputError(path, `it has more than ${bytesMax} bytes`);
  }
  return textIn(path, Buffer.concat(parts));
}

/** Prints a verified chain. An incomplete one is printed too, before it is refused. `timed` checks the stamp of a context. */
async function printChain(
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

function signedTime({ stamp }: ProvenEvidence, roots: string | undefined): SignedTime | undefined {
  const isTrusted = roots !== undefined;
  if (stamp) return { timeMs: stamp.timeMs, ...verifyTimestamp(stamp.response, roots), isTrusted };
  if (!isTrusted) return undefined;
  throw refused("TIMESTAMP_INVALID", "the evidence has no trusted time", {
    remedy: "ask for it again after the server's next stamp, or leave out --timestamp-ca",
  });
}

async function readPayload(io: CliIo, path: string): Promise<Uint8Array> {
  const bytes = await readAll(readInput(io, path), limits.payloadBytesMax);
  if (bytes !== undefined) return bytes;
  throw new InputError(path, `it has more than ${limits.payloadBytesMax} bytes, and no payload has`);
}

/** A name and its value, or a pair of metadata. */
type Line = readonly [name: string, value: string | number | bigint | Metadata[number]];

/** Returns what evidence proves, a name and a value on each line. `payloadFile` is what its payload was compared with. */
function provenText(proven: Proven, payloadFile: string | undefined): string {
  const { subject, generation, checkpoint, signers, unknown, head, cosigners = [], time } = proven;
  const { shown = [], notShown = [] } = proven.words ?? {};
  const lines: Line[] = [
    ["proven", subject.kind],
    ["context", subject.record.contextId],
    ...(generation === 1 && proven.words === undefined
      ? []
      : [["generation", generation] as [string, number]]),
    ...(subject.kind === "entry" ? entryLines(subject.record, payloadFile) : headLines(subject.record)),
    [subject.kind === "entry" ? "content hash" : "leaf hash", hex(proven.leaf)],
    ...(head === undefined ? [] : headLines(head)),
    ["tree size", checkpoint.size],
    ["root", hex(checkpoint.root)],
    ["origin", checkpoint.origin],
    ...signers.map((key): Line => ["signer", signerName(key)]),
    ...cosigners.map(({ name, key, time }): Line => [
      "cosigned by",
      `${name} (${signerName(key)}) at ${time.toISOString()}`,
    ]),
    ...(time === undefined ? [] : [timeLine(time)]),
    ...unknown.map((name): Line => ["not checked", `the signature of ${name}, whose key was not given`]),
    ...shown.map((sentence): Line => ["this shows", sentence]),
    ...notShown.map((sentence): Line => ["not proven", sentence]),
  ];
  return lines.map(lineText).join("");
}

function lineText([name, value]: Line): string {
  return `${name}\t${typeof value === "object" ? pairText(...value) : escapeText(String(value))}\n`;
}

function timeLine({ timeMs, authority, isTrusted }: SignedTime): Line {
  return [isTrusted ? "existed before" : "stamp", `${new Date(timeMs).toISOString()}, says ${authority}`];
}

function entryLines(record: EntryRecord, payloadFile: string | undefined): Line[] {
  const { sequence, id, key, appendedAtNs, lamport, metadata, payloadBytes, payloadHash } = record;
  const compared = payloadFile === undefined ? "not compared" : `the same as ${payloadFile}`;
  return [
    ["sequence", sequence],
    ["id", id],
    ["key", key],
    ["time", timeText(appendedAtNs)],
    ["lamport", lamport],
    ...metadata.map((pair): Line => ["metadata", pair]),
    ["payload", `${payloadBytes} bytes, ${compared}`],
    ["payload SHA-256", hex(payloadHash)],
  ];
}

function headLines({ size, root }: HeadRecord): Line[] {
  return [
    ["context size", size],
    ["context root", hex(root)],
  ];
}

/** Returns the same as one line of JSON. */
function provenJson(proven: Proven, payloadCompared: boolean): string {
  const { subject, generation, leaf, index, checkpoint, head } = proven;
  const facts = {
    proven: subject.kind,
    contextId: subject.record.contextId,
    generation: String(generation),
    ...(subject.kind === "entry" ? entryFacts(subject.record, payloadCompared) : headFacts(subject.record)),
    leafHash: leaf.toBase64(),
    leafIndex: String(index),
    treeSize: String(checkpoint.size),
    root: checkpoint.root.toBase64(),
    ...(head && headFacts(head)),
    ...signatureFacts(proven),
    notProven: proven.words?.notShown,
  };
  return `${JSON.stringify(facts)}\n`;
}

function entryFacts(record: EntryRecord, payloadCompared: boolean): object {
  return {
    sequence: String(record.sequence),
    id: record.id,
    key: record.key,
    appendedAtNs: String(record.appendedAtNs),
    lamport: String(record.lamport),
    metadata: Object.fromEntries(record.metadata),
    payloadBytes: String(record.payloadBytes),
    payloadSha256: record.payloadHash.toBase64(),
    payloadCompared,
  };
}

function headFacts({ size, root }: HeadRecord): object {
  return { contextSize: String(size), contextRoot: root.toBase64() };
}
