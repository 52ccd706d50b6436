import type { VerifyResult } from "../../record/backup/backup-tools.ts";
import {
  checkPlace,
  lostLines,
  summaryCells,
  tell,
  trustedKeys,
  trustOption,
  withProgress,
  withServer,
} from "../backups.ts";
import type { CliIo } from "../cli-io.ts";
import { defineCommand, type Grammar, type OptionsOf } from "../command.ts";
import { Ended, UsageError } from "../errors.ts";
import { describeFailure } from "../failure-report.ts";
import { serverOptions } from "../options.ts";
import { loadTarget, type Target } from "../session.ts";
import { row, sizeText } from "../text.ts";
import type { Tools } from "../tools.ts";

const grammar = {
  description: "back up the whole ledger of a running server to a directory or to S3, or verify a backup",
  usage: "[verify] [options] <PLACE>",
  arguments: [
    [
      "<PLACE...>",
      'a directory or s3://BUCKET/PREFIX; with "verify" before it, the backup there is verified',
    ],
  ],
  options: {
    "--key-file <FILE>": "put this private signing key of the server in the backup",
    "--without-key": "keep the private signing key out of the backup",
    ...trustOption,
    "--offline": "verify: do not report the result to a server",
    ...serverOptions,
  },
  examples: `
Examples:
  converge-ledger backup /mnt/backups/ledger
  converge-ledger backup s3://backups/ledger --url https://ledger.example.org
  converge-ledger backup verify /mnt/backups/ledger --key ledger.vkey

A backup has everything that was acknowledged before it began. Run the command again to add what is new, and to remove what
was erased. The signing key is included if the place is a directory and this user can read the server's key file.

"backup verify" restores into a temporary directory below TMPDIR, hashes everything and checks the signatures. It needs no
server; a server of the same ledger at --url gets the result, for /readyz and its metrics.

S3 is set by AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_REGION and, for other providers, AWS_ENDPOINT_URL.
To copy one context, use "converge-ledger snapshot".`,
} as const satisfies Grammar;

type BackupOptions = OptionsOf<typeof grammar>;

/** `backup PLACE` and `backup verify PLACE`. */
export const backupCommand = defineCommand(grammar, async ({ io, tools }, words, options) => {
  const verifies = words[0] === "verify";
  const [place, ...more] = words.slice(verifies ? 1 : 0);
  if (place === undefined || more.length > 0)
    throw new UsageError('use "backup PLACE" or "backup verify PLACE"');
  if (!verifies && /^(?:ls|list|status|check|restore|help)$/.test(place))
    throw new UsageError(`there is no "backup ${place}"; for a directory of that name write ./${place}`);
  checkPlace(place);
  await (verifies ? verify : take)(io, tools, place, options);
});

async function take(io: CliIo, tools: Tools, place: string, options: BackupOptions): Promise<void> {
  const { json = false, withoutKey = false } = options;
  if ((options.key ?? options.offline) !== undefined)
    throw new UsageError('--key and --offline belong to "backup verify"');
  if (withoutKey && options.keyFile !== undefined)
    throw new UsageError("use either --key-file or --without-key");
  const keyFile = withoutKey ? false : options.keyFile;
  const { openPlace, takeBackup } = await import("../../record/backup/backup-tools.ts");
  // An address that cannot be used is refused before any other work.
  openPlace(place, io.env);
  const hasher = await tools.loadHasher();
  const result = await withServer(io, await loadTarget(io, options), (server) =>
    withProgress(io, json, (progress, waiting) =>
      takeBackup(openPlace(place, io.env, waiting), { server, keyFile, progress }, hasher),
    ),
  );
  if (json) return await io.stdout.write(`${JSON.stringify(result)}\n`);
  const written = `${sizeText(result.writtenBytes)} written`;
  await io.stdout.write(row([...summaryCells(place, "saved", result), `${result.added} new`, written]));
  await tell(
    io,
    ...lostLines(result),
    result.hasKey
      ? "the backup holds the private signing key: protect it like the data directory, or use --without-key"
      : `the backup holds no signing key: keep a copy of the server's ${result.serverKeyFile}, or include it with --key-file`,
  );
}

async function verify(io: CliIo, tools: Tools, place: string, options: BackupOptions): Promise<void> {
  const { json = false, offline = false } = options;
  if ((options.keyFile ?? options.withoutKey) !== undefined)
    throw new UsageError(
      '--key-file and --without-key belong to "backup PLACE"; name a verifier key with --key',
    );
  const trusted = await trustedKeys(options.key, tools);
  const target = offline ? undefined : await loadTarget(io, options);
  const { openPlace, verifyBackup } = await import("../../record/backup/backup-tools.ts");
  const [access, hasher] = [tools.storeAccess(undefined), await tools.loadHasher()];
  const result = await withProgress(io, json, (progress, waiting) =>
    verifyBackup(openPlace(place, io.env, waiting), { trusted, progress }, access, hasher),
  );
  const notRecorded = target && (await record(io, target, result));
  const recorded = !offline && notRecorded === undefined;
  const { memberIds: _, ...facts } = result;
  if (json)
    return await io.stdout.write(`${JSON.stringify({ ...facts, verified: true, recorded, notRecorded })}\n`);
  await io.stdout.write(row(summaryCells(place, "verified", result)));
  const hint =
    trusted.length > 0 ? "" : " (as the backup says; --key checks it against a key that you trust)";
  await tell(io, ...lostLines(result), `signed by ${result.verifierKey}${hint}`);
  if (!offline)
    await tell(io, recorded ? "the server has recorded it" : `no server has recorded it: ${notRecorded}`);
}

/** Tells the server of a verified backup; returns why that failed, if it did. */
async function record(io: CliIo, target: Target, result: VerifyResult): Promise<string | undefined> {
  const { memberIds, takenAt, contexts, entries } = result;
  const facts = {
    takenAtMs: BigInt(Date.parse(takenAt)),
    contexts: BigInt(contexts),
    entries: BigInt(entries),
  };
  try {
    await withServer(io, target, (server) => server.recordVerifiedBackup({ memberIds, ...facts }));
    return undefined;
  } catch (error) {
    if (error instanceof Ended) throw error;
    return (await describeFailure(error)).message;
  }
}
