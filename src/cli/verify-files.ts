import { fromJsonString } from "@bufbuild/protobuf";
import { readFile } from "node:fs/promises";
import { type ProvenGrowth, readCheckpoint, verifyGrowth } from "../client/growth.ts";
import type { LogChoice } from "../client/integrity-calls.ts";
import { showCheckpoint } from "../client/show-checkpoint.ts";
import { LedgerError } from "../core/errors.ts";
import { hex } from "../core/hex.ts";
import type { Hasher } from "../core/hasher.ts";
import { sameBytes } from "../core/same-bytes.ts";
import { keysFor } from "../core/tlog/node-key.ts";
import { parseContextOrigin, parseNodeOrigin } from "../core/tlog/origin.ts";
import { formatVerifierKey, parseVerifierKey, signerName } from "../core/tlog/verifier-key.ts";
import {
  type ProveConsistencyResponse,
  ProveConsistencyResponseSchema,
} from "../gen/converge/ledger/v1/integrity_pb.ts";
import { fileText } from "../core/text-file.ts";
import { whyUnreadable } from "../system/file-access.ts";
import type { CliIo } from "./cli-io.ts";
import type { CheckpointsChoice, VerifyFlags } from "./commands/verify.ts";
import { Ended, InputError, UsageError } from "./errors.ts";
import { keyLines, readText } from "./input.ts";
import { withSession } from "./session.ts";
import { escapeText } from "./text.ts";
import type { Tools } from "./tools.ts";

/** Verifies that a log only grew from one saved checkpoint to another, and prints both. Asks the server only for a proof that is not given. */
export async function verifyCheckpoints(
  io: CliIo,
  tools: Tools,
  choice: CheckpointsChoice,
  options: VerifyFlags,
): Promise<void> {
  const hasher = await tools.loadHasher();
  const given = await readKeyOptions(choice.keys, hasher);
  const older = await readText(io, choice.old);
  const newer = await readText(io, choice.new);
  const origins = [older, newer].map((text) => readCheckpoint(text).origin);
  const keys = keyTextsFor(origins, given, hasher);
  const saved = choice.proof === undefined ? undefined : await readProof(io, choice.proof);
  const proof = async (log: { origin: string; from: number; to: number }) =>
    (saved === undefined ? await askProof(io, options, log, older) : checkedProof(saved, log, [older, newer]))
      .hashes;
  try {
    const proven = await verifyGrowth(older, newer, { keys, proof, hasher });
    await io.stdout.write(options.json ? growthJson(proven) : growthText(proven));
  } catch (error) {
    if (saved !== undefined || !(error instanceof LedgerError) || !isContradiction(error)) throw error;
    throw await explained(io, options, error, [older, newer]);
  }
}

/** Tells whether checkpoints contradict each other that may both have been signed by one server. */
function isContradiction({ facts: { reason, field } }: LedgerError): boolean {
  return (
    reason === "CHECKPOINTS_FORK" ||
    (reason === "CHECKPOINTS_MISMATCH" && (field === "order" || field === "proof"))
  );
}

/** Shows the checkpoints to the server, and adds to an error what it says if it has signed them and lost what they are of. */
async function explained(
  io: CliIo,
  options: VerifyFlags,
  error: LedgerError,
  checkpoints: readonly string[],
): Promise<LedgerError> {
  const said: string[] = [];
  try {
    await withSession(io, options, async ({ client, signal, url }) => {
      const { origin: nodeOrigin } = await client.integrity.verifierKeys({ nodeLog: true }, { signal });
      for (const text of checkpoints) {
        const log = logOf(readCheckpoint(text).origin, nodeOrigin);
        const answer = log && (await showCheckpoint(client.integrity, log, text, signal));
        if (answer !== undefined) said.push(`the server at ${url} says: ${answer}`);
      }
    });
  } catch (failure) {
    // What the files show counts, whether a server answers or not.
    if (failure instanceof Ended) throw failure;
  }
  const [first] = said;
  if (first === undefined) return error;
  // The remedies are in the sentences already.
  const { remedy: _, ...facts } = error.facts;
  return new LedgerError(error.code, `${error.message}; ${first}`, facts);
}

async function readProof(io: CliIo, path: string): Promise<ProveConsistencyResponse> {
  const text = await readText(io, path);
  try {
    return fromJsonString(ProveConsistencyResponseSchema, text);
  } catch {
    throw new InputError(path, "it is not what `converge-ledger prove --from` writes");
  }
}

/** Throws if a saved proof is between other states than those of the checkpoints. */
function checkedProof(
  proof: ProveConsistencyResponse,
  { from, to }: { from: number; to: number },
  [older, newer]: readonly [string, string],
): ProveConsistencyResponse {
  const { firstSize, secondSize, firstRoot, secondRoot } = proof;
  if (firstSize !== BigInt(from) || secondSize !== BigInt(to))
    throw new Error(
      `the proof is from size ${firstSize} to size ${secondSize}, the checkpoints are from ${from} to ${to}`,
    );
  for (const [which, root, text] of [
    ["old", firstRoot, older],
    ["new", secondRoot, newer],
  ] as const) {
    const signed = readCheckpoint(text).root;
    if (!sameBytes(root, signed))
      throw new Error(`the proof is of root ${hex(root)}, the ${which} checkpoint of root ${hex(signed)}`);
  }
  return proof;
}

async function askProof(
  io: CliIo,
  options: VerifyFlags,
  { origin, from, to }: { origin: string; from: number; to: number },
  knownCheckpoint: string,
): Promise<ProveConsistencyResponse> {
  return await withSession(io, options, async ({ client, signal, url }) => {
    const { origin: nodeOrigin } = await client.integrity.verifierKeys({ nodeLog: true }, { signal });
    const log = logOf(origin, nodeOrigin);
    if (log === undefined)
      throw new Error(
        `the checkpoints are of ${origin}, and the server at ${url} is ${nodeOrigin}; name the one that signed with --url, or give --proof`,
      );
    const sizes = { firstSize: BigInt(from), secondSize: BigInt(to), knownCheckpoint };
    return await client.integrity.proveConsistency(log, sizes, { signal });
  });
}

/** Returns which log of a node has an origin. */
function logOf(origin: string, nodeOrigin: string): LogChoice | undefined {
  const node = parseNodeOrigin(nodeOrigin)?.logName;
  if (node === undefined) return undefined;
  if (parseNodeOrigin(origin)?.logName === node) return { nodeLog: true };
  const log = parseContextOrigin(origin);
  return log?.logName === node ? { contextId: log.contextId } : undefined;
}

function growthText({ older, newer, signers }: ProvenGrowth): string {
  const how =
    older.size === newer.size
      ? "the two are of one state"
      : `grew from ${older.size} to ${newer.size}, and nothing before was changed`;
  const lines: [string, string][] = [
    ["proven", how],
    ["origin", older.origin],
    ...(newer.origin === older.origin ? [] : [["new origin", newer.origin] as [string, string]]),
    ["old", `${older.size}:${hex(older.root)}`],
    ["new", `${newer.size}:${hex(newer.root)}`],
    ...signers.map((key): [string, string] => ["signer", signerName(key)]),
  ];
  return lines.map(([name, value]) => `${name}\t${escapeText(value)}\n`).join("");
}

function growthJson({ older, newer, signers }: ProvenGrowth): string {
  const facts = {
    proven: older.size === newer.size ? "same" : "grown",
    origin: older.origin,
    ...(newer.origin === older.origin ? {} : { newOrigin: newer.origin }),
    oldSize: String(older.size),
    oldRoot: older.root.toBase64(),
    newSize: String(newer.size),
    newRoot: newer.root.toBase64(),
    signers: signers.map(signerName),
  };
  return `${JSON.stringify(facts)}\n`;
}

/** What a value that is a key itself looks like, a good one or not. */
const keyForm = /^[^@\s]\S*\+[0-9a-f]{8}\+[A-Za-z0-9+/]+=*$/u;

/**
 * Returns the verifier keys that values of `--key` name: keys, or files with a key on each line, an @ before their names
 * if they look like a key. Empty lines and those that begin with # are skipped. Throws {@link UsageError}.
 */
export async function readKeyOptions(values: readonly string[], hasher: Hasher): Promise<string[]> {
  const keys: string[] = [];
  for (const value of values) {
    // What "converge-ledger key" prints after a rotation has several lines.
    const lines = keyLines(value);
    if (lines.length > 0 && lines.every((line) => keyForm.test(line))) keys.push(...lines);
    else keys.push(...(await readKeyFile(value)));
  }
  try {
    for (const key of keys) parseVerifierKey(key, hasher);
  } catch (error) {
    throw error instanceof LedgerError ? new UsageError(`--key: ${error.message}`) : error;
  }
  return keys;
}

/** Returns the keys, with that of a node renamed for each of its contexts among `origins`. */
export function keyTextsFor(origins: readonly string[], texts: readonly string[], hasher: Hasher): string[] {
  const given = texts.map((text) => parseVerifierKey(text, hasher));
  const keys = origins.flatMap((origin) => keysFor(origin, given, hasher));
  return [...new Set(keys.map(({ name, publicKey }) => formatVerifierKey(name, publicKey, hasher)))];
}

async function readKeyFile(value: string): Promise<string[]> {
  const path = value.startsWith("@") ? value.slice(1) : value;
  const bytes = await readFile(path).catch((error: unknown) => {
    const why = whyUnreadable(path, error);
    throw new UsageError(
      `--key: ${JSON.stringify(value)} is no verifier key (name+hash+key), and as a file it cannot be read: ${why}`,
    );
  });
  const text = fileText(bytes);
  if (text === undefined) throw new UsageError(`--key: ${path} is not UTF-8 text; save it as UTF-8`);
  const keys = keyLines(text);
  if (keys.length === 0) throw new UsageError(`--key: ${path} has no verifier key`);
  return keys;
}
