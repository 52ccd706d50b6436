/**
 * Makes the entries of an input's records.
 *
 * @module
 */

import { asError } from "../../core/errors.ts";
import type { Draft } from "../../readers/formats/import-shape.ts";
import { Fields } from "../../readers/formats/record-fields.ts";
import type { Session } from "../session.ts";
import { DateOrderFinder, unreadableTimeText } from "./date-order.ts";
import { EntryMaker, type ImportedEntry, placeKey } from "./entry-maker.ts";
import type { ImportOptions } from "./grammar.ts";
import { isStored } from "./is-stored.ts";
import { LineError, type SourceRecord } from "./read/record.ts";
import { hasAgentTelemetry } from "./secrets/agent-telemetry.ts";
import type { Recognized } from "./shapes/recognize.ts";
import type { DateOrder } from "./source-time.ts";
import { mayNameDay } from "./tables/row-time.ts";

interface Reading {
  readonly session: Session;
  readonly options: ImportOptions;
}

export interface EntryTaker {
  /** As an earlier reading of the input has returned it. */
  readonly dateOrder?: DateOrder | undefined;
  /** True if a record cannot wait for later ones to tell the order of its date. */
  readonly isArriving?: boolean;
  readonly isDone: () => boolean;
  readonly take: (entry: ImportedEntry, draft: Draft, line: number) => Promise<void> | void;
  readonly tellOnce?: (notice: string, line: number, message: string) => Promise<void>;
}

/** Returns the order that the dates of the input have, if they need one. Throws {@link LineError} at a fault or a doubt. */
export async function readEntries(
  run: Reading,
  recognized: Recognized,
  { isDone, take, tellOnce, isArriving = false, dateOrder = run.options.dateOrder }: EntryTaker,
): Promise<DateOrder | undefined> {
  const dates = new DateOrderFinder(dateOrder);
  const maker = new EntryMaker(recognized.sourceId, run.options);
  let keepsSpaces: boolean | undefined;

  async function entryOf(
    draft: Draft,
    { line, numberDoubt }: SourceRecord,
    formerJson: string | undefined,
    isOfAgent: boolean,
  ): Promise<ImportedEntry> {
    if (numberDoubt !== undefined && draft.kind === "record") throw new Error(numberDoubt);
    const texts =
      draft.kind === "transcript" || draft.metadata["time"] !== undefined ? [] : maker.timeTextsOf(draft);
    const isRead = texts.some((text) => dates.see(text, line));
    if (isArriving) dates.settle();
    const entry = maker.make(draft, draft.formerJson ?? formerJson, isOfAgent, dates.order ?? "dmy");
    if (isRead || texts[0] === undefined) return entry;
    const cause = unreadableTimeText(texts[0]);
    if (run.options.timeField !== undefined) throw new Error(cause);
    // A message without its time would count for the day of the import.
    if (draft.kind !== "record" && draft.kind !== undefined && mayNameDay(texts[0]))
      throw new Error(`${cause}. If it is no time, name its field with --ignore-field`);
    await tellOnce?.("time", line, `${cause}. Such records are stored without meta.time`);
    return entry;
  }

  for await (const record of recognized.records) {
    keepsSpaces ??= await hasSpacedContexts(run, recognized, record);
    const { line, notice, isLeftOut = false } = record;
    const json = keepsSpaces ? (record.formerJson ?? record.json) : record.json;
    const formerJson = keepsSpaces ? undefined : record.formerJson;
    if (isDone() || run.session.signal.aborted) return undefined;
    if (notice !== undefined) await tellOnce?.(notice.name, line, notice.message);
    if (isLeftOut)
      await tellOnce?.(
        "total",
        line,
        "rows that add up the others or repeat the header are left out; --shape records stores them",
      );
    const isOfAgent = recognized.isTranscript === true || hasAgentTelemetry(json);
    try {
      for (const draft of recognized.shape(json))
        if (isLeftOut) maker.skip(draft);
        else await take(await entryOf(draft, record, formerJson, isOfAgent), draft, line);
    } catch (error) {
      throw error instanceof LineError
        ? error
        : new LineError(line, asError(error).message, { cause: error });
    }
  }
  dates.settle();
  return dates.order;
}

/** Tells if version 0.3.0 began this import, and named contexts after cells as they are written. Other names would double it. */
async function hasSpacedContexts(
  { session, options }: Reading,
  { sourceId }: Recognized,
  { json, formerJson }: SourceRecord,
): Promise<boolean> {
  if (options.contextField === undefined || formerJson === undefined) return false;
  const [context, former] = [json, formerJson].map((text) =>
    new Fields(text).text(options.contextField ?? ""),
  );
  if (former === undefined || former === context || options.dryRun === true) return false;
  return await isStored(session, (options.prefix ?? "") + former, placeKey(sourceId, 1));
}
