/**
 * Reads the rows of a chat table in order, and makes their entries.
 *
 * @module
 */

import { type Draft, jsonContents, type RecordKind } from "../../../readers/formats/import-shape.ts";
import { chatsPrefix, isLongId } from "../../../readers/formats/plain/import.ts";
import { Fields } from "../../../readers/formats/record-fields.ts";
import { asError, quote } from "../../../core/errors.ts";
import { fieldTimeNs } from "../../../core/field-time.ts";
import type { ImportOptions } from "../grammar.ts";
import { unreadableTimeText } from "../entry-maker.ts";
import { writtenTimeName } from "../fingerprint.ts";
import { LineError, type SourceRecord } from "../read/record.ts";
import { type DateOrder, isDayOrMonthFirst } from "../source-time.ts";
import type { ChatTable } from "./chat-table.ts";
import { type RowKeys, RowSorter } from "./row-sorter.ts";
import { isClock, rowTimeOf, timeTextOf } from "./row-time.ts";
import { UnusedColumns } from "./unused-columns.ts";

export class TableReader {
  /** What the user should know afterwards, by the name of the notice. Each tells of its first row. */
  readonly notices = new Map<string, string>();
  /** True once the first row of the input has turned out not to be the first of its conversation. */
  hasMovedFirstRow = false;
  readonly #table: ChatTable;
  readonly #options: ImportOptions;
  readonly #unused: UnusedColumns;
  #kind: RecordKind;
  /** A piped log is meant to continue its conversations. */
  #isLive = false;
  #dateOrder: DateOrder | undefined;
  /** The first date that can be read in two ways. */
  #ambiguous: LineError | undefined;

  constructor(table: ChatTable, options: ImportOptions) {
    this.#table = table;
    this.#options = options;
    this.#unused = new UnusedColumns(table);
    this.#dateOrder = options.dateOrder;
    // Without times, only its place tells a message of a log from an equal one in another log.
    this.#kind = table.hasMessages && table.layout.times.length === 0 ? "message" : "table";
  }

  /** Reads all records before it yields the first. A fault comes after the rows before it, unless later rows belong before them. */
  async *sorted(
    records: AsyncIterable<SourceRecord>,
    isLog: boolean,
    signal: AbortSignal,
  ): AsyncGenerator<SourceRecord, void> {
    using sorter = new RowSorter();
    let fault: Error | undefined;
    try {
      for await (const record of records) {
        signal.throwIfAborted();
        sorter.add(record, this.#survey(record));
      }
    } catch (error) {
      signal.throwIfAborted();
      fault = asError(error);
    }
    if (this.#ambiguous !== undefined && this.#dateOrder === undefined) {
      if (this.#options.timeField !== undefined) throw this.#ambiguous;
      this.#tell(
        "time",
        this.#ambiguous.line,
        `${this.#ambiguous.message}. Such records are stored without meta.time`,
      );
    }
    for (const notice of this.#unused.notices()) this.#tell(...notice);
    const isReordered = sorter.sort({
      dateOrder: this.#dateOrder ?? sorter.denserDateOrder(),
      hasPositions: this.#table.layout.position !== undefined,
      prefersOwnOrder: isLog,
    });
    if (isReordered) this.#kind = "table";
    this.hasMovedFirstRow = !sorter.keepsFirstRow();
    if (fault === undefined || !isReordered) yield* sorter.records();
    if (fault !== undefined) throw fault;
  }

  /** Yields each record as it arrives, for a pipe that may never end. */
  async *unsorted(records: AsyncIterable<SourceRecord>): AsyncGenerator<SourceRecord, void> {
    this.#isLive = true;
    let previous: RowKeys | undefined;
    for await (const record of records) {
      const keys = this.#survey(record);
      if (
        keys.conversation === previous?.conversation &&
        (keys.times.dmy ?? Infinity) < (previous.times.dmy ?? 0)
      )
        this.#tell(
          "order",
          record.line,
          "the message is older than the one before it; piped messages keep their order, and those of a file are sorted",
        );
      previous = keys;
      yield record;
    }
    if (this.#ambiguous !== undefined) this.#tell("time", this.#ambiguous.line, this.#ambiguous.message);
    for (const notice of this.#unused.notices()) this.#tell(...notice);
  }

  draftsOf(rowJson: string): Draft[] {
    const fields = new Fields(rowJson);
    const context = this.#table.contextOf(fields);
    const { metadata: timeMetadata, otherTimes } = this.#timeOf(fields);
    const mayShareId = !this.#isLive && !isLongId(this.#table.conversationOf(fields) ?? "");
    const mayBeStoredAsRow = this.#kind === "message" || this.#options.shape === "messages";
    return this.#table.messagesOf(fields).map(({ key, json }) => {
      const { payload, metadata } = jsonContents(json ?? rowJson);
      return {
        context,
        prefix: chatsPrefix,
        key,
        payload,
        metadata: { ...metadata, ...timeMetadata },
        otherTimes,
        mayShareId,
        hasOwnTime: this.#table.layout.times.length > 0,
        kind: this.#kind,
        fields,
        formerJson: json !== undefined && mayBeStoredAsRow ? rowJson : undefined,
      };
    });
  }

  /** One export may have a date that tells whether the day comes first, and the next may not. */
  #timeOf(row: Fields): Required<Pick<Draft, "metadata" | "otherTimes">> {
    const text = timeTextOf(row, this.#table.layout.times) ?? "";
    const time = rowTimeOf(text, this.#dateOrder);
    if (time !== undefined) return { metadata: { time }, otherTimes: isDayOrMonthFirst(text) ? [text] : [] };
    const readings = [rowTimeOf(text, "dmy"), rowTimeOf(text, "mdy")].filter((each) => each !== undefined);
    if (readings.length === 0) return { metadata: {}, otherTimes: [] };
    return { metadata: { [writtenTimeName]: text }, otherTimes: [text, ...readings] };
  }

  /** Notes what is doubtful about a row, and returns what it is sorted by. */
  #survey({ json, line }: SourceRecord): RowKeys {
    const table = this.#table;
    const row = new Fields(json);
    const { context, contextField } = this.#options;
    const conversation = contextField === undefined ? table.conversationOf(row) : row.text(contextField);
    const role = table.roleOf(row);
    if ((conversation ?? context) === undefined && role !== undefined && table.grouping !== "none")
      this.#tell(
        "unassigned",
        line,
        "the row names no conversation; all such rows become one conversation, whoever wrote them. Fill in their cells, or name another column with --conversation-field",
      );
    this.#unused.see(row, json, line);
    const speaker = table.unknownSpeakerOf(row);
    const isAsGiven =
      (this.#options.userRole ?? this.#options.assistantRole) !== undefined && role !== speaker;
    if (speaker !== undefined && role !== undefined && !isAsGiven) {
      const outcome = role === speaker.trim() ? "are neither user nor assistant" : `count as the ${role}`;
      this.#tell(
        "speakers",
        line,
        `unknown speakers such as ${quote(speaker)} ${outcome}; --user-role and --assistant-role say who is who`,
      );
    }
    const number = Number(row.text(table.layout.position ?? table.layout.id ?? ""));
    return {
      conversation: conversation ?? "",
      role,
      times: this.#timesOf(row, line),
      number: Number.isFinite(number) ? number : undefined,
    };
  }

  #timesOf(row: Fields, line: number): RowKeys["times"] {
    const text = timeTextOf(row, this.#table.layout.times);
    if (text === undefined) return { dmy: undefined, mdy: undefined };
    const certain = microsecondsOf(text, this.#dateOrder);
    if (certain !== undefined) return { dmy: certain, mdy: certain };
    const [dmy, mdy] =
      this.#dateOrder === undefined ? [microsecondsOf(text, "dmy"), microsecondsOf(text, "mdy")] : [];
    if ((dmy ?? mdy) === undefined) {
      if (this.#options.timeField !== undefined) throw new LineError(line, unreadableTimeText(text));
      const cause = isClock(text) ? `${quote(text)} has no date` : unreadableTimeText(text);
      this.#tell("time", line, `${cause}. Such records are stored without meta.time, and are not sorted`);
    } else if (dmy !== undefined && (mdy !== undefined || !/\d{4}/.test(text)))
      // 26/03/04 may have the year first.
      this.#ambiguous ??= new LineError(line, unreadableTimeText(text));
    else this.#dateOrder = dmy === undefined ? "mdy" : "dmy";
    return { dmy, mdy };
  }

  #tell(notice: string, line: number, message: string): void {
    if (!this.notices.has(notice)) this.notices.set(notice, `line ${line}: ${message}`);
  }
}

function microsecondsOf(text: string, order: DateOrder | undefined): number | undefined {
  const ns = fieldTimeNs(rowTimeOf(text, order) ?? "");
  return ns === undefined ? undefined : Number(ns / 1000n);
}
