import { resolve } from "node:path";
import type { CopyResult } from "../../record/copy/copy-ledger.ts";
import { quote } from "../../core/errors.ts";
import { isPostgresUrl, parsePostgresUrl, withoutPassword } from "../../core/postgres-url.ts";
import { defineCommand, type Grammar } from "../command.ts";
import { UsageError } from "../errors.ts";
import { configOption, type Flags, jsonOption, loadSettings, settingOptions } from "../options.ts";
import { PhaseProgress } from "../progress.ts";
import { countText, escapePaths, row } from "../text.ts";

const grammar = {
  description: "copy a whole ledger from a data directory to PostgreSQL, or back, and verify the copy",
  options: {
    "--from <DIR|URL>": { help: "the data directory or postgres:// address to read", required: true },
    "--to <DIR|URL>": { help: "the data directory or postgres:// address to write", required: true },
    "--keep-source": "keep serving the source; no server starts on the target",
    ...settingOptions("key-file", "store-password-file"),
    ...configOption,
    ...jsonOption,
  },
  examples: `
Examples:
  converge-ledger copy --from ./ledger-data --to postgres://ledger@db.example.org/ledger
  converge-ledger copy --from postgres://ledger@db.example.org/ledger --to ./ledger-data --key-file node.key

Stop the servers of both sides first. The target must be empty, or an earlier copy of the same ledger.
Everything is read back, and the root of each context is compared. If the command is interrupted, run it
again: it continues, and until then no server starts on the target.

Servers of the copy need the key file of the source, and its --log-name and --node-name if it had them. Then proofs and
checkpoints that were made before stay valid.

The source keeps its entries and is marked as moved: no server starts on it, because the two sides would sign two histories
under one name. To go back, copy in the other direction. If the target is lost, "keygen --restored" lets the source be served
under new names. With --keep-source the target gets the mark instead, until a copy without that flag.`,
} as const satisfies Grammar;

/** `copy`: copies a whole ledger between data directories and PostgreSQL databases. */
export const copyCommand = defineCommand(grammar, async ({ io, tools }, flags) => {
  const json = flags.json === true;
  const [from, to] = [placeOf(flags, "from"), placeOf(flags, "to")];
  if (resolve(from) === resolve(to))
    throw new UsageError("--from and --to are the same; name another target");
  const keepsSource = flags.keepSource === true;
  const { config } = await loadSettings(io, "server", flags);
  await using bar = new PhaseProgress(io.stderr, json);
  const { keyFile, ...sums } = await tools.copy({
    from,
    to,
    keepsSource,
    keyFile: config.keyFile,
    passwordFile: config.storePasswordFile,
    progress: (phase, done, total) => bar.tell(phase, done, total),
  });
  await bar.clear();
  if (json) return await io.stdout.write(`${JSON.stringify({ ...sums, verified: true, keyFile })}\n`);
  const counts = [
    countText(sums.contexts, "context", "contexts"),
    countText(sums.entries),
    `${sums.added} new`,
  ];
  await io.stdout.write(row([escapePaths(withoutPassword(to)), "verified", ...counts]));
  for (const line of consumerLines(sums)) await io.stderr.write(`${line}\n`);
  if (keepsSource)
    return await io.stderr.write("no server starts on the target until a copy without --keep-source\n");
  await io.stderr.write(`${markText(sums.sourceNotMarked)}\n`);
  if (keyFile === undefined)
    await io.stderr.write("give its servers the key file of the source with --key-file\n");
  else if (isPostgresUrl(to)) await io.stderr.write(`give its servers --key-file ${escapePaths(keyFile)}\n`);
});

function* consumerLines({
  consumers,
  replaying,
  entries,
  added,
}: Omit<CopyResult, "keyFile">): Generator<string, void> {
  if (consumers === undefined) {
    yield "the consumers of the source are damaged and were not copied: each worker begins again at the oldest entry";
    return;
  }
  if (consumers > replaying.length) {
    const carried = `copied the positions of ${countText(consumers - replaying.length, "consumer", "consumers")}`;
    yield added === entries
      ? carried
      : `${carried}; the target had entries before, so one that lags may get handled entries again`;
  }
  for (const name of replaying)
    yield `consumer ${quote(name)} begins again at the oldest entry: its position is not in the commit order of the source, or that order is damaged`;
}

function markText(failure: string | undefined): string {
  return failure === undefined
    ? "the source is marked as moved, and no server starts on it; to go back, copy in the other direction"
    : `the source could not be marked as moved (${escapePaths(failure)}); do not serve it again`;
}

function placeOf(flags: Flags, name: "from" | "to"): string {
  const place = String(flags[name]);
  if (place === "")
    throw new UsageError(`--${name} is empty; name a data directory or a postgres:// address`);
  // A mistyped address must not become a directory.
  if (!/:\/\/|^\s*postgres(?:ql)?:|\b(?:host|dbname)=/i.test(place)) return place;
  const reading = parsePostgresUrl(place);
  if ("value" in reading) return place.trim();
  throw new UsageError(`--${name}: cannot use ${JSON.stringify(withoutPassword(place))}; ${reading.remedy}`);
}
