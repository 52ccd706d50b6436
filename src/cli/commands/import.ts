import { asError } from "../../core/errors.ts";
import { serverCommand } from "../command.ts";
import { UsageError } from "../errors.ts";
import type { CheckedSources } from "../import/check/check-sources.ts";
import type { Totals } from "../import/import-source.ts";
import { describeSource, type Source } from "../import/source.ts";
import { readInput } from "../input.ts";
import { notify } from "../notices.ts";
import { Progress } from "../progress.ts";
import type { Session } from "../session.ts";
import { countText, escapeText } from "../text.ts";
import { grammar, type ImportOptions } from "../import/grammar.ts";

/** `import [FILE...]`: appends the records of JSON Lines, JSON arrays and CSV. */
export const importCommand = serverCommand(grammar, async (session, paths, options) => {
  const { io, json } = session;
  const files = await (await import("../import/folders.ts")).withFolderContents(session, paths, options);
  if (files.length === 0 && io.stdin.isTerminal)
    throw new UsageError("missing FILE: name the files, or pipe the records to standard input");
  if (files.length > 1 && options.source !== undefined)
    throw new UsageError("--source names one input; import the files one by one");
  const { unzipped } = await import("../import/read/zip-export.ts");
  const { gunzipped } = await import("../import/read/gzip-file.ts");
  const given: Source[] = [];
  const { Spool } = await import("../import/check/spool.ts");
  using spools = new DisposableStack();
  for (const path of files.length === 0 ? ["-"] : files) {
    const source = await describeSource(path, options.source);
    if (source.realPath !== "") given.push(...(await unzipped(await gunzipped(source, session.signal))));
    else given.push({ ...source, spool: spools.use(new Spool(readInput(io, path))) });
  }
  const { withoutExcludedProjects } = await import("../import/excluded-projects.ts");
  const wanted = await withoutExcludedProjects(session, given);
  const { sources, refusals, checked } = await checkFirst(session, options, wanted);
  for (const { spool } of sources) spool?.stopKeeping();
  const { importSource } = await import("../import/import-source.ts");
  const { ContextIndexes } = await import("../import/context-index.ts");
  const { ErasureFinder } = await import("../import/erased/erasure-finder.ts");
  const { ImportReport } = await import("../import/report.ts");
  const { hasRecordFlags } = await import("../import/tables/recognize-table.ts");
  const report = new ImportReport();
  const { dryRun = false } = options;
  const { RedactingAppender } = await import("../import/secrets/redacting-appender.ts");
  const appender = new RedactingAppender(session.client, options.keepSecrets === true);
  const erasures = new ErasureFinder(session.client, session.signal);
  const indexes = new ContextIndexes(session.client);
  const totals: Totals = { added: 0, present: 0, contexts: new Set() };
  try {
    await using progress = new Progress(io.stderr, totalBytes(sources));
    const run = { session, options, progress, totals, report, indexes, erasures, appender, ...checked };
    const { dumps } = checked;
    if (dumps.size > 0) await (await import("../import/dump/import-dumps.ts")).importDumps(run, dumps);
    for (const source of sources) if (!dumps.has(source)) await importSource(run, source);
  } catch (error) {
    const { added, present } = totals;
    const { CollisionError } = await import("../import/check/target-check.ts");
    const advice = error instanceof CollisionError ? "" : "; run the command again to continue";
    const message = `stopped with ${countsText(totals)}${advice}`;
    if (added + present > 0 && !dryRun) await notify(session, "stopped", message, { added, present });
    throw error;
  } finally {
    await appender.printNotices(session);
    const { uncheckedText } = checked.check;
    if (uncheckedText !== undefined) await notify(session, "unchecked", escapeText(uncheckedText));
  }
  const { added, present, contexts } = totals;
  if (io.memory !== undefined && !dryRun)
    await (await import("../until-searchable.ts")).untilSearchable(session, added > 0);
  const wantsRecords = hasRecordFlags(options) || options.shape === "records";
  const isReported = dryRun || report.made.conversations > 0 || (report.mayHaveChats && !wantsRecords);
  for (const [notice, message] of isReported ? report.notices : [])
    if (!json || notice !== "made") await notify(session, notice, escapeText(message));
  const counts = dryRun ? { dryRun, entries: added } : { added, present };
  const summary = json
    ? JSON.stringify({ ...counts, contexts: contexts.size, ...(isReported && report.made) })
    : (dryRun ? `dry run, nothing stored: ${countText(added)}` : countsText(totals)) + contextsText(contexts);
  await io.stdout.write(`${summary}\n`);
  if (refusals.length > 0)
    throw new Error(
      `all inputs are read but ${countText(refusals.length, "transcript", "transcripts")}, to be imported alone: ${asError(refusals[0]).message}`,
    );
});

/** Returns the sources that can be imported, and why the others cannot. */
async function checkFirst(
  session: Session,
  options: ImportOptions,
  given: readonly Source[],
): Promise<{ sources: Source[]; refusals: unknown[]; checked: CheckedSources }> {
  const { checkSources } = await import("../import/check/check-sources.ts");
  const { checkEncodings } = await import("../import/check/check-encodings.ts");
  const { withKnownEnd } = await import("../import/check/pipe-end.ts");
  await using progress = new Progress(session.io.stderr, totalBytes(given));
  const run = { session, options, progress };
  const refused = await checkEncodings(run, given);
  const refusals = [...refused.values()];
  if (refused.size > 0 && refused.size === given.length) throw refusals[0];
  const sources: Source[] = [];
  for (const source of given) if (!refused.has(source)) sources.push(await withKnownEnd(run, source));
  return { sources, refusals, checked: await checkSources(run, sources) };
}

function totalBytes(sources: readonly Source[]): number | undefined {
  const total = sources.reduce((sum, { bytes = Number.NaN }) => sum + bytes, 0);
  return Number.isNaN(total) ? undefined : total;
}

function countsText({ added, present }: Totals): string {
  return `${countText(added)} added, ${present} already present`;
}

function contextsText(contexts: ReadonlySet<string>): string {
  const [first] = contexts;
  if (first === undefined) return "";
  const { size } = contexts;
  return `, in ${size === 1 ? "" : `${size} contexts such as `}${escapeText(first)}`;
}
