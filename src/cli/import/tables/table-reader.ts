/**
 * Reads the rows of a chat table in order, and makes their entries.
 *
 * @module
 */

import { type Draft, jsonContents, type RecordKind } from "../../../readers/formats/import-shape.ts";
import { chatsPrefix, isLongId } from "../../../readers/formats/plain/import.ts";
import { Fields } from "../../../readers/formats/record-fields.ts";
import { quote } from "../../../core/errors.ts";
import { fieldTimeNs } from "../../../core/field-time.ts";
import type { ImportOptions } from "../grammar.ts";
import { DateOrderFinder, unreadableTimeText } from "../date-order.ts";
import { LineError, type SourceRecord } from "../read/record.ts";
import { type DateOrder, isDayOrMonthFirst } from "../source-time.ts";
import { type ChatTable, isLostId } from "./chat-table.ts";
import { type RowKeys, RowSorter } from "./row-sorter.ts";
import { mayNameDay, rowTimeOf, timeTextOf } from "./row-time.ts";
import { ignoreRemedy, isAmong } from "./names.ts";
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
  readonly #isPipedLog: boolean;
  readonly #dates: DateOrderFinder;

  constructor(table: ChatTable, options: ImportOptions, isPipedLog: boolean = false) {
    this.#table = table;
    this.#options = options;
    this.#isPipedLog = isPipedLog;
    this.#unused = new UnusedColumns(table, options);
    this.#dates = new DateOrderFinder(options.dateOrder);
    // Without times, only its place tells a message of a log from an equal one in another log.
    this.#kind = table.hasMessages && table.layout.times.length === 0 ? "message" : "table";
  }

  /** Reads all records before it yields the first message. Throws {@link LineError}. */
  async *sorted(
    records: AsyncIterable<SourceRecord>,
    isLog: boolean,
    signal: AbortSignal,
  ): AsyncGenerator<SourceRecord, void> {
    using sorter = new RowSorter();
    for await (const record of records) {
      signal.throwIfAborted();
      if (record.isLeftOut === true) yield record;
      else sorter.add(record, this.#survey(record));
    }
    const isReordered = sorter.sort({
      dateOrder: this.#dates.settle(),
      hasPositions: this.#table.layout.position !== undefined,
      prefersOwnOrder: isLog,
    });
    if (isReordered) this.#kind = "table";
    this.hasMovedFirstRow = !sorter.keepsFirstRow();
    yield* sorter.records();
  }

  /** Yields each record as it arrives, for a pipe that may never end. */
  async *unsorted(records: AsyncIterable<SourceRecord>): AsyncGenerator<SourceRecord, void> {
    let previous: RowKeys | undefined;
    for await (const record of records) {
      const keys = this.#survey(record);
      this.#dates.settle();
      if (
        keys.conversation === previous?.conversation &&
        (keys.times.dmy ?? Infinity) < (previous.times.dmy ?? 0)
      )
        this.#tell(
          "order",
          record.line,
          "the message is older than the one before it; the messages of a pipe that stays open keep their order, and those of a file are sorted",
        );
      previous = keys;
      yield record;
    }
  }

  draftsOf(rowJson: string): Draft[] {
    const fields = new Fields(rowJson);
    const context = this.#table.contextOf(fields);
    const { metadata: timeMetadata, otherTimes } = this.#timeOf(fields);
    const mayShareId = !this.#isPipedLog && !isLongId(this.#table.conversationOf(fields) ?? "");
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

  /** Earlier versions stored a date as it is written, if they could not tell whether the day comes first. */
  #timeOf(row: Fields): Required<Pick<Draft, "metadata" | "otherTimes">> {
    const { times, ignored } = this.#table.layout;
    // An import without the flag may have read the times of an ignored column.
    const columns =
      times.length > 0 ? times : [...row.members.keys()].filter((name) => isAmong(name, ignored));
    const text = timeTextOf(row, columns) ?? "";
    const time = rowTimeOf(text, this.#dates.settle());
    if (time === undefined) return { metadata: {}, otherTimes: [] };
    if (times.length === 0) return { metadata: {}, otherTimes: [text, time] };
    return { metadata: { time }, otherTimes: isDayOrMonthFirst(text) ? [text] : [] };
  }

  /** Returns what a row is sorted by. Throws {@link LineError} if its meaning is in doubt. */
  #survey({ json, line, isRow }: SourceRecord): RowKeys {
    const table = this.#table;
    const row = new Fields(json);
    const { context, contextField, merge } = this.#options;
    const conversation = contextField === undefined ? table.conversationOf(row) : row.text(contextField);
    const role = table.roleOf(row);
    if (
      (conversation ?? context ?? merge) === undefined &&
      table.grouping !== "none" &&
      table.hasMessage(row)
    )
      throw new LineError(
        line,
        "the row names no conversation; fill in its cell, name another column with --conversation-field, or give --merge to make one conversation of all such rows",
      );
    if (conversation !== undefined && (context ?? merge) === undefined && isLostId(conversation))
      throw new LineError(
        line,
        `the conversation's id ${quote(conversation)} is a placeholder or a rounded number, so several chats may have it; put in the whole id, name another column with --conversation-field, or give --merge if equal ids do mean one chat`,
      );
    const lacking = isRow === true ? table.lackingColumnOf(row) : undefined;
    if (lacking !== undefined)
      throw new LineError(line, `the row ends before its cell for ${quote(lacking)}; add the missing cells`);
    this.#unused.check(row, json, line);
    this.#checkSpeaker(row, role, line);
    const number = Number(row.text(table.layout.position ?? table.layout.id ?? ""));
    return {
      conversation: conversation ?? "",
      role,
      times: this.#timesOf(row, line),
      number: Number.isFinite(number) ? number : undefined,
    };
  }

  #checkSpeaker(row: Fields, role: string | undefined, line: number): void {
    const speaker = this.#table.unknownSpeakerOf(row);
    if (speaker === undefined || role === undefined) return;
    const remedy = "--user-role and --assistant-role say who is who";
    const isAsked = (this.#options.userRole ?? this.#options.assistantRole) !== undefined;
    const keepsName = role === speaker.trim();
    if (keepsName && !isAsked && !this.#table.hasMessages)
      throw new LineError(line, `the speaker ${quote(speaker)} may be the user or the assistant; ${remedy}`);
    if (isAsked && !keepsName) return;
    const outcome = keepsName ? "are neither user nor assistant" : `count as the ${role}`;
    this.#tell("speakers", line, `unknown speakers such as ${quote(speaker)} ${outcome}; ${remedy}`);
  }

  #timesOf(row: Fields, line: number): RowKeys["times"] {
    const { times } = this.#table.layout;
    const text = timeTextOf(row, times);
    if (text === undefined || !mayNameDay(text)) return { dmy: undefined, mdy: undefined };
    if (!this.#dates.see(text, line))
      throw new LineError(line, `${unreadableTimeText(text)}. ${ignoreRemedy(times, "If it is no time")}`);
    const certain = microsecondsOf(text, this.#dates.order);
    return { dmy: certain ?? microsecondsOf(text, "dmy"), mdy: certain ?? microsecondsOf(text, "mdy") };
  }

  #tell(notice: string, line: number, message: string): void {
    if (!this.notices.has(notice)) this.notices.set(notice, `line ${line}: ${message}`);
  }
}

function microsecondsOf(text: string, order: DateOrder | undefined): number | undefined {
  const ns = fieldTimeNs(rowTimeOf(text, order) ?? "");
  return ns === undefined ? undefined : Number(ns / 1000n);
}
