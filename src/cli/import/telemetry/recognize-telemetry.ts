/**
 * Decides if an input is imported as spans, log records and scores.
 *
 * @module
 */

import { quote } from "../../../core/errors.ts";
import type { InputRun } from "../import-source.ts";
import type { SourceRecord } from "../read/record.ts";
import type { Recognized } from "../shapes/recognize.ts";
import type { Source } from "../source.ts";
import { hasPlainExport, hasPlainFlags, staysPlain } from "../stays-plain.ts";
import { hasChatFlags } from "../tables/layout.ts";
import type { Telemetry } from "./import-telemetry.ts";
import { isNameOfRun } from "./langfuse-bucket.ts";
import { scoreRowsOf } from "./langfuse-rows.ts";
import { isTelemetryShape, telemetryShapeOf } from "./requests.ts";

interface TellingRun extends InputRun {
  readonly tell: (notice: string, message: string) => Promise<void>;
}

/** Returns undefined for any other input, and `plain` for telemetry that stays plain records, as version 0.4.0 stored it. */
export async function recognizeTelemetry(
  run: TellingRun,
  source: Source,
  plain: Recognized,
  first: string,
): Promise<Telemetry | Recognized | undefined> {
  const { options } = run;
  const hasEntryFlags = hasPlainFlags(options) || options.keyPrefix !== undefined;
  if (isTelemetryShape(options.shape)) {
    if (hasEntryFlags || hasChatFlags(options))
      throw new Error(
        `with --shape ${options.shape}, the records decide their contexts and keys; give only --prefix`,
      );
    return { telemetryShape: options.shape, records: rowsOf(plain) };
  }
  if (options.shape !== undefined || hasChatFlags(options)) return undefined;
  if (isScores(first))
    return hasEntryFlags ? await plainScores(run, source, plain) : await recognizeScores(run, source, plain);
  const telemetryShape = telemetryShapeOf(first);
  if (telemetryShape === undefined) return undefined;
  const isAlike = (json: string): boolean => telemetryShapeOf(json) === telemetryShape;
  // The files of a run in Langfuse's bucket share a context, whose erased entries may be scores or a manifest.
  const countsErased = !isNameOfRun(source.stem ?? "");
  const stays =
    hasEntryFlags ||
    (await hasPlainExport(run, source, isAlike, { countsErased })) ||
    (await staysPlain(run, source, plain));
  if (!stays) return { telemetryShape, records: rowsOf(plain) };
  const notice = `each record is one entry, because of the flags or an earlier import; for conversations give --shape ${telemetryShape}`;
  await run.tell("whole-traces", `${source.label}: ${notice}`);
  return plain;
}

async function plainScores(run: TellingRun, { label }: Source, plain: Recognized): Promise<Recognized> {
  const notice =
    "each score is a plain record, which erase --user does not find; for feedback give only --prefix";
  await run.tell("plain-scores", `${label}: ${notice}`);
  return plain;
}

/** Versions up to 0.6.0 stored scores as plain records. Some of those may be erased, so such a file is left out. */
async function recognizeScores(run: TellingRun, source: Source, plain: Recognized): Promise<Telemetry> {
  const wasPlain = (await hasPlainExport(run, source, isScores)) || (await staysPlain(run, source, plain));
  if (!wasPlain) return { telemetryShape: "langfuse", records: rowsOf(plain) };
  const context = quote((run.options.prefix ?? "") + source.stem);
  const notice =
    `an earlier import stored its scores as plain records in ${context}, where erase --user does not find them; ` +
    "for feedback give --shape langfuse, and erase that context if you have not";
  await run.tell("plain-scores", `${source.label} is skipped: ${notice}`);
  return { telemetryShape: "langfuse", records: rowsOf(plain), isSkipped: true };
}

async function* rowsOf({ records }: Recognized): AsyncGenerator<SourceRecord, void> {
  for await (const record of records) if (record.isLeftOut !== true) yield record;
}

function isScores(json: string): boolean {
  return scoreRowsOf(json) !== undefined;
}
