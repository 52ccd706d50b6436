import { open, stat } from "node:fs/promises";
import { defined } from "../../core/defined.ts";
import { hex } from "../../core/hex.ts";
import { withoutPassword } from "../../core/postgres-url.ts";
import { fileText } from "../../core/text-file.ts";
import { addGeneration } from "../accept-generation.ts";
import type { CliIo } from "../cli-io.ts";
import { defineCommand, type Grammar, type OptionsOf } from "../command.ts";
import { DamagedError, UsageError } from "../errors.ts";
import { collect, loadSettings, serverOptions, settingOptions } from "../options.ts";
import { BarLine, countLine } from "../progress.ts";
import { logChoice, type Session, withSession } from "../session.ts";
import { countText, damageLine, escapePaths, escapeText, row } from "../text.ts";
import type { DataLog, DataStep } from "../../record/proofs/integrity.ts";

const grammar = {
  description:
    "verify an evidence file, a context, two checkpoints, or the data directory of a stopped server",
  arguments: [
    [
      "[FILE|CTX]",
      "evidence, - for standard input; or a context. An existing path that looks like evidence is read as a file",
    ],
  ],
  options: {
    "--file": "the argument is a file",
    "--context": "the argument is a context",
    "--payload <FILE>": "with evidence: compare this content with that of the entry; - is standard input",
    "--key <VKEY>": {
      help: 'a verifier key, as "converge-ledger key" prints it, or a file with one on each line; may be repeated',
      parse: collect,
    },
    "--policy <FILE>":
      "with evidence: trust the logs of this tlog-policy, and require its quorum of witnesses",
    "--accept-generation <N>": {
      help: "with --policy: accept this generation of a context that began again, and no other; for a chain, repeat it as CTX@N",
      parse: addGeneration,
    },
    "--require-cosigned-context":
      "with --policy: require that its quorum has cosigned the context itself, which rules out a second history",
    "--timestamp-ca <FILE>":
      "with evidence: require a trusted time from an authority below these certificates (PEM)",
    "--accept-incomplete":
      "with evidence of a chain or a conversation: accept that it lacks causes, contexts or messages",
    "--complete": {
      help: "with evidence of a conversation: refuse an extract",
      conflicts: ["acceptIncomplete"],
    },
    "--node": "verify the node's log of logs on the server",
    "--data <DIR>":
      "verify everything in this data directory; its server must be stopped; nothing is written",
    "--store <URL>": "verify everything in this PostgreSQL database; its servers may run",
    "--old <FILE>": "with --new: verify that a log only grew from this saved checkpoint",
    "--new <FILE>": "with --old: the later checkpoint",
    "--proof <FILE>":
      "with --old and --new: the file that prove --from wrote; without it the server is asked",
    ...settingOptions("store-password-file"),
    ...serverOptions,
  },
  examples: `
Examples:
  converge-ledger verify demo-7.tlog-proof --key ledger.vkey --payload report.pdf
  converge-ledger verify demo-7.tlog-proof --policy audit.policy --timestamp-ca authority.pem
  converge-ledger verify chat.html --key ledger.vkey
  converge-ledger verify demo
  converge-ledger verify --data /var/lib/ledger
  converge-ledger verify --old monday.checkpoint --new friday.checkpoint --key ledger.vkey

Evidence, and checkpoints with --proof, are verified offline, with nothing but the files and the keys. A context is
verified by its server, which hashes everything that it has stored again; --data does that here, for every context of
a stopped server. If something does not match, the output says what, and the exit code is 1. It is 3 if the page of a
conversation fits its entries, but this version reads them differently.`,
} as const satisfies Grammar;

export type VerifyFlags = OptionsOf<typeof grammar>;

/** `verify`: checks evidence, checkpoints, a context or a data directory. */
export const verifyCommand = defineCommand(grammar, async ({ io, tools }, target, options) => {
  const choice = await verifyChoice(target, options);
  const { json = false } = options;
  const printStore = (name: string, steps: AsyncIterable<DataStep>): Promise<void> =>
    printSteps(io, name, storeSteps(steps, name, json));
  switch (choice.kind) {
    case "evidence":
      return await (await import("../verify-evidence.ts")).verifyEvidenceFile(io, tools, choice, json);
    case "checkpoints":
      return await (await import("../verify-files.ts")).verifyCheckpoints(io, tools, choice, options);
    case "log":
      return await withSession(io, options, (session) =>
        printSteps(io, choice.contextId ?? nodeLogName, logSteps(session, choice.contextId)),
      );
    case "data":
      return await printStore(choice.directory, tools.verifyData(choice.directory));
    case "database": {
      const { config } = await loadSettings(io, "server", options);
      return await printStore(
        withoutPassword(choice.url),
        tools.verifyDatabase(choice.url, config.storePasswordFile),
      );
    }
  }
});

/** What `verify` is to check. */
type VerifyChoice =
  | EvidenceChoice
  /** By the server; the log of logs without a context. */
  | { readonly kind: "log"; readonly contextId?: string }
  | CheckpointsChoice
  | { readonly kind: "data"; readonly directory: string }
  | { readonly kind: "database"; readonly url: string };

export interface EvidenceChoice extends Omit<VerifyFlags, "key" | "file" | "context"> {
  readonly kind: "evidence";
  readonly file: string;
  /** Values of --key; at least one without a policy. */
  readonly keys: readonly string[];
}

export interface CheckpointsChoice {
  readonly kind: "checkpoints";
  readonly old: string;
  readonly new: string;
  /** Values of --key; at least one. */
  readonly keys: readonly string[];
  readonly proof?: string;
}

const keyHint =
  'missing --key: without the key of who signed, nothing is proven; give what "converge-ledger key" prints, from a source you trust';

/** Returns what the arguments of `verify` ask for. Throws {@link UsageError} if they ask for several things, or none. */
export async function verifyChoice(target: string | undefined, flags: VerifyFlags): Promise<VerifyChoice> {
  const asked = [
    target !== undefined && "FILE or CTX",
    flags.node && "--node",
    flags.data !== undefined && "--data",
    flags.store !== undefined && "--store",
    (flags.old !== undefined || flags.new !== undefined) && "--old and --new",
  ].filter((name) => typeof name === "string");
  if (asked.length > 1) throw new UsageError(`${asked.join(", ")}: these exclude each other`);
  if (asked.length === 0)
    throw new UsageError(
      "missing FILE or CTX: name evidence or a context, or use --node, --data, or --old and --new",
    );
  if (target === undefined && (flags.file || flags.context))
    throw new UsageError(`${flags.file ? "--file" : "--context"} needs the argument it is about`);
  if (flags.acceptGeneration !== undefined && flags.policy === undefined)
    throw new UsageError("--accept-generation belongs to --policy");
  if (flags.requireCosignedContext && flags.policy === undefined)
    throw new UsageError("--require-cosigned-context belongs to --policy");
  if (flags.proof !== undefined && flags.old === undefined && flags.new === undefined)
    throw new UsageError("--proof belongs to --old and --new");
  if (flags.old !== undefined || flags.new !== undefined) return checkpoints(flags);
  if (target !== undefined) return await evidenceOrContext(target, flags);
  refuseEvidenceOptions(flags);
  if (flags.store !== undefined) return { kind: "database", url: flags.store };
  return flags.data === undefined ? { kind: "log" } : { kind: "data", directory: flags.data };
}

function checkpoints({ old, new: newer, key = [], proof, ...rest }: VerifyFlags): CheckpointsChoice {
  if (old === undefined || newer === undefined)
    throw new UsageError(
      `${old === undefined ? "--new needs --old" : "--old needs --new"}: two saved checkpoints`,
    );
  refuseEvidenceOptions(rest);
  if (key.length === 0) throw new UsageError(keyHint);
  return { kind: "checkpoints", old, new: newer, keys: key, ...defined({ proof }) };
}

async function evidenceOrContext(target: string, flags: VerifyFlags): Promise<VerifyChoice> {
  const { key = [], file, context, ...others } = flags;
  const { payload, policy, timestampCa } = others;
  if (file && context) throw new UsageError("--file and --context exclude each other");
  if (target === "") throw new UsageError("FILE or CTX is empty");
  // Only evidence is checked with keys or compared with a payload.
  const isEvidence =
    file ||
    (!context &&
      (key.length > 0 ||
        (payload ?? policy ?? timestampCa) !== undefined ||
        (await looksLikeEvidence(target))));
  if (!isEvidence) {
    refuseEvidenceOptions(flags);
    return { kind: "log", contextId: target };
  }
  if (key.length === 0 && policy === undefined) {
    const hint =
      file || target === "-"
        ? ""
        : `; if ${JSON.stringify(target)} is a context and not this file, use --context`;
    throw new UsageError(`${keyHint}, or --policy to check witnesses too${hint}`);
  }
  if (target === "-" && payload === "-")
    throw new UsageError("only one of FILE and --payload can be standard input");
  return { ...others, kind: "evidence", file: target, keys: key };
}

function refuseEvidenceOptions({
  key = [],
  payload,
  policy,
  timestampCa,
  acceptIncomplete,
  complete,
}: VerifyFlags): void {
  if (key.length > 0) throw new UsageError("--key belongs to evidence and to checkpoints");
  const flags = {
    payload,
    policy,
    "timestamp-ca": timestampCa,
    "accept-incomplete": acceptIncomplete,
    complete,
  };
  for (const [flag, value] of Object.entries(flags))
    if (value !== undefined) throw new UsageError(`--${flag} belongs to evidence`);
}

const suffix = ".tlog-proof";
const magic = "c2sp.org/tlog-proof@";
const chainMagic = "converge-ledger/chain".slice(0, magic.length);
const pageMagic = "<!doctype html>";

/** Tells whether a name is that of evidence. Throws {@link UsageError} if it could be, and there is no such file. */
async function looksLikeEvidence(target: string): Promise<boolean> {
  if (target === "-") return true;
  const beginning = await beginningOf(target);
  if (beginning !== undefined)
    return (
      target.endsWith(suffix) || [magic, chainMagic].includes(beginning) || beginning.startsWith(pageMagic)
    );
  if (!target.endsWith(suffix)) return false;
  throw new UsageError(
    `${target}: there is no such file; if it is the name of a context, use --context, or name the file that is meant`,
  );
}

/** Returns as many characters as the magic has, fewer of a shorter file, none of other text; undefined if there is no regular file. */
async function beginningOf(path: string): Promise<string | undefined> {
  const found = await stat(path).catch(() => undefined);
  // Reading from a pipe would take away what is verified later.
  if (!found?.isFile()) return undefined;
  await using handle = await open(path, "r");
  // In UTF-16 each takes two bytes, and so does the mark before them.
  const bytesMax = 2 * (magic.length + 1);
  const { buffer, bytesRead } = await handle.read(Buffer.alloc(bytesMax), 0, bytesMax, 0);
  return fileText(buffer.subarray(0, bytesRead))?.slice(0, magic.length) ?? "";
}

/** How far a verification is, or what it found; the last finding has the number of damages. */
type Step =
  | { readonly done: number; readonly total: number }
  | { readonly line: string; readonly damaged?: number | bigint };

/** Prints what a verification finds. Throws {@link DamagedError}. */
async function printSteps(io: CliIo, name: string, steps: AsyncIterable<Step>): Promise<void> {
  await using bar = new BarLine(io.stderr);
  let damaged: number | bigint | undefined;
  for await (const step of steps) {
    if ("done" in step) await bar.draw((seconds) => countLine({ ...step, seconds }));
    else {
      await bar.clear();
      await io.stdout.write(step.line);
      ({ damaged } = step);
    }
  }
  if (damaged === undefined) throw new Error("the verification ended before its result, so nothing is known");
  if (damaged > 0) throw new DamagedError(name, damaged);
}

/** Lets the server hash everything of a context, or of the log of logs, anew. */
async function* logSteps(
  { client, json, schemas, signal }: Session,
  contextId: string | undefined,
): AsyncGenerator<Step> {
  for await (const message of client.integrity.verifyContext(logChoice(contextId), { signal })) {
    const { step } = message;
    const jsonText = schemas.jsonLine(message);
    if (step.case === "progress")
      yield { done: Number(step.value.verified), total: Number(step.value.total) };
    else if (step.case === "damage") {
      const { sequence, detail } = step.value;
      yield { line: json ? jsonText : damageLine(contextId ?? nodeLogName, sequence, detail) };
    } else if (step.case === "result") {
      const { treeSize, root, damaged } = step.value;
      const cells = [verdict(damaged), countText(treeSize), `${treeSize}:${hex(root)}`];
      yield { line: json ? jsonText : row([escapeText(contextId ?? nodeLogName), ...cells]), damaged };
    }
  }
}

/** Hashes everything in a data directory or a database anew. Ctrl-C ends the process where it is: there is nothing to undo. */
async function* storeSteps(
  steps: AsyncIterable<DataStep>,
  place: string,
  json: boolean,
): AsyncGenerator<Step> {
  const lineOf = (facts: object, text: string): string => (json ? `${JSON.stringify(facts)}\n` : text);
  for await (const step of steps) {
    if (step.kind === "progress") yield { done: step.verified, total: step.total };
    else if (step.kind === "damage") {
      const { name, facts } = describeLog(step.log);
      const damage = { ...facts, sequence: String(step.sequence), detail: step.detail };
      yield { line: lineOf({ damage }, damageLine(name, step.sequence, step.detail)) };
    } else if (step.kind === "log") {
      const { name, facts } = describeLog(step.log);
      const log = { ...facts, treeSize: String(step.size), root: step.root.toBase64() };
      yield { line: lineOf({ log }, row([escapeText(name), "read", `${step.size}:${hex(step.root)}`])) };
    } else {
      const { contexts, entries, damaged } = step;
      const result = { contexts: String(contexts), entries: String(entries), damaged: String(damaged) };
      const counts = [countText(contexts, "context", "contexts"), countText(entries)];
      yield { line: lineOf({ result }, row([escapePaths(place), verdict(damaged), ...counts])), damaged };
    }
  }
}

function verdict(damaged: number | bigint): string {
  return BigInt(damaged) === 0n ? "verified" : `${damaged} damaged`;
}

const nodeLogName = "the log of logs";

/** Names a log for people, and for programs. */
function describeLog(log: DataLog): { readonly name: string; readonly facts: object } {
  if (log.kind === "context") return { name: log.contextId, facts: { contextId: log.contextId } };
  if (log.kind === "node") return { name: nodeLogName, facts: { nodeLog: true } };
  return { name: "the file", facts: { file: true } };
}
