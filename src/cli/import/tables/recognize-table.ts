/**
 * Reads an input of records or messages as a chat table, if it is one and an earlier import does not stand in the way.
 *
 * @module
 */

import { chatsPrefix, isMessage } from "../../../readers/formats/plain/import.ts";
import { Fields } from "../../../readers/formats/record-fields.ts";
import { quote } from "../../../core/errors.ts";
import type { ImportOptions } from "../grammar.ts";
import type { Session } from "../../session.ts";
import { peek } from "../read/peek.ts";
import type { SourceRecord } from "../read/record.ts";
import type { Recognized } from "../shapes/recognize.ts";
import type { Source } from "../source.ts";
import { ChatTable } from "./chat-table.ts";
import { EarlierImport } from "./earlier-import.ts";
import { whyRowsStay } from "./former-command.ts";
import { hasChatFlags, layoutOf, refuseUnknownSpeakers } from "./layout.ts";
import { isChatHeader } from "./names.ts";
import { TableReader } from "./table-reader.ts";

export interface TableImport {
  readonly session: Session;
  readonly options: ImportOptions;
  readonly source: Source;
  readonly tell: (notice: string, message: string) => Promise<void>;
}

const sampleRowsMax = 1000;
const sampleLengthMax = 4 * 1024 * 1024;

/** Returns `usual` for any other input. */
export async function recognizeTable(job: TableImport, usual: Recognized): Promise<Recognized> {
  const { session, options, source, tell } = job;
  let [count, length, isLive] = [0, 0, false];
  const { head, all } = await peek(usual.records, (record) => {
    if (count === 0) isLive = isPipedLog(job, record);
    count += 1;
    length += record.json.length;
    return isLive || count >= sampleRowsMax || length >= sampleLengthMax;
  });
  const plain = { ...usual, records: all };
  const [first] = head;
  const rows = head.map(({ json }) => new Fields(json));
  const layout = layoutOf(rows, options);
  if (layout === undefined && !isLive && !hasRecordFlags(options)) refuseUnknownSpeakers(rows, options);
  if (first === undefined || layout === undefined) return plain;
  const table = new ChatTable(layout, rows, source.stem);
  if (!table.hasMessages && !isAskedFor(options, table) && (isLive || hasRecordFlags(options))) {
    await tell(
      "chat-table",
      `${source.label} looks like a chat table, but the flags store its rows as they are; for conversations give --shape messages`,
    );
    return plain;
  }
  if (!isAskedFor(options, table) && joinsChats(options, table)) {
    if (options.context !== undefined && new Set(rows.map((row) => table.conversationOf(row))).size > 1)
      await tell(
        "joined",
        `${source.label}: --context makes one conversation of several chats, whoever wrote them; --prefix keeps them apart`,
      );
    return plain;
  }
  const cause = await whyRowsStay(job, usual, table, first);
  if (cause !== undefined) {
    await tell("chat-table", `${source.label}: the rows are stored as they are, since ${cause}`);
    if (table.hasMessages && table.grouping === "none") await checkGrouping(job, table, rows);
    return plain;
  }
  const { earlier, isElsewhere } = await findEarlierImport(job, usual, table, first);
  if (isElsewhere && !isAskedFor(options, table)) {
    const [context, flag] = [quote(earlier.contextId), conversationsFlag(table)];
    if (!earlier.isReadable)
      throw new Error(
        `the token may not read whether an earlier import stored this chat table in ${context}; give ${flag} for a conversation of each chat, or --shape records to store the rows as they are`,
      );
    await tell(
      "imported-before",
      `${source.label}: an earlier import stored this chat table in ${context}, and new rows go there too; for a conversation of each chat, import it with ${flag}, and then erase ${context}`,
    );
    return plain;
  }
  if (isElsewhere && earlier.hasUnknownErasures)
    throw new Error(
      `${quote(earlier.contextId)} has erased rows of another file, which this one could bring back; import the file that was stored there, or remove those rows from this one and give it another name`,
    );
  if (isElsewhere && earlier.exists)
    await tell(
      "imported-before",
      `${source.label}: the rows of an earlier import remain in ${quote(earlier.contextId)}; erase them there, or an erasure of a user may miss them`,
    );
  await checkGrouping(job, table, rows);
  const reader = new TableReader(table, options, isLive);
  async function* records({ json, isRow }: SourceRecord): AsyncGenerator<SourceRecord, void> {
    const kept = isElsewhere ? withoutErased(job, all, earlier) : all;
    yield* source.mayNeverEnd === true && isLive
      ? reader.unsorted(kept)
      : reader.sorted(kept, table.hasMessages && isRow !== true, session.signal);
    for (const [notice, message] of reader.notices) await tell(notice, `${source.label}, ${message}`);
    const differs = reader.hasMovedFirstRow || table.messagesOf(new Fields(json))[0]?.json !== undefined;
    if (earlier.hasFirstRow && !isElsewhere && differs)
      await tell(
        "imported-before",
        `${source.label}: the rows of an earlier import keep their order, roles and users, as in ${quote(earlier.contextId)}; to read them again, import with another --prefix and erase the earlier conversations`,
      );
  }
  return { ...usual, shape: (json) => reader.draftsOf(json), records: records(first), isReadToEnd: !isLive };
}

/** For rows with `role` and `content`, `--shape messages` says nothing new. */
function isAskedFor(options: ImportOptions, { hasMessages }: ChatTable): boolean {
  return hasChatFlags(options) || (options.shape === "messages" && !hasMessages);
}

/** Tells if the flags may put several chats into one context, where the equal rows of two would count as one. */
function joinsChats({ context, contextField }: ImportOptions, { layout }: ChatTable): boolean {
  if (context !== undefined) return (layout.conversation ?? layout.user) !== undefined;
  return contextField !== undefined && contextField !== (layout.conversation ?? contextField);
}

export function hasRecordFlags({ context, contextField, key, keyField }: ImportOptions): boolean {
  return (context ?? contextField ?? key ?? keyField) !== undefined;
}

/** A piped log is stored as it arrives, unless it ends soon. A piped table is read to its end. */
function isPipedLog({ source, options }: TableImport, { json, isRow }: SourceRecord): boolean {
  if (source.realPath !== "" || hasChatFlags(options)) return false;
  const first = new Fields(json);
  if (isMessage(first)) return isRow !== true;
  if (hasRecordFlags(options)) return true;
  return isRow !== true && (options.source !== undefined || !isChatHeader([...first.members.keys()]));
}

/** `isElsewhere` is true if the table is or may be stored in other contexts than its conversations have. */
async function findEarlierImport(
  { session, options, source }: TableImport,
  usual: Recognized,
  table: ChatTable,
  first: SourceRecord,
): Promise<{ earlier: EarlierImport; isElsewhere: boolean }> {
  const row = new Fields(first.json);
  const [draft] = usual.shape(first.json);
  const former = table.hasMessages ? draft?.context : source.stem;
  const earlier = new EarlierImport(
    (options.prefix ?? (table.hasMessages ? chatsPrefix : "")) + former,
    usual.sourceId,
  );
  if (
    former === undefined ||
    options.dryRun === true ||
    (options.context ?? options.contextField) !== undefined
  )
    return { earlier, isElsewhere: false };
  await earlier.read(session, first);
  const own = table.contextOf(row);
  if (table.hasMessages && own === former) return { earlier, isElsewhere: false };
  if (earlier.isReadable) return { earlier, isElsewhere: earlier.exists };
  // A token that may read the conversations, but not the former context, was not made for that context.
  const current = new EarlierImport((options.prefix ?? chatsPrefix) + own, usual.sourceId);
  await current.read(session, first);
  return { earlier, isElsewhere: !current.isReadable };
}

/** Returns the flag that asks for a conversation of each chat. */
function conversationsFlag({ hasMessages, layout }: ChatTable): string {
  if (!hasMessages) return "--shape messages";
  return layout.conversation === undefined
    ? `--user-field ${quote(layout.user ?? "")}`
    : `--conversation-field ${quote(layout.conversation)}`;
}

/** Throws an Error if a column may tell apart the chats that would be joined. */
async function checkGrouping(
  { options, source, tell }: TableImport,
  table: ChatTable,
  rows: readonly Fields[],
): Promise<void> {
  const { grouping, layout, hasMessages } = table;
  if (grouping === "column" || (options.context ?? options.contextField) !== undefined) return;
  const column = options.merge === true ? undefined : table.possibleConversationColumn(rows);
  if (column !== undefined)
    throw new Error(
      `no known column tells the chats apart; if ${quote(column)} or another does, name it with --conversation-field. Otherwise give --merge`,
    );
  const messageMembers = [
    "id",
    "text",
    "parts",
    "tool_calls",
    "tool_call_id",
    "function_call",
    "model",
    "usage",
  ];
  const others = layout.others.filter((name) => !messageMembers.includes(name));
  if (grouping === "none" && hasMessages && others.length === 0) return;
  const outcome = {
    none: "all rows become one conversation, whoever wrote them",
    user: `the rows of each ${quote(layout.user ?? "")} become one conversation`,
    row: "each row becomes a conversation",
  }[grouping];
  const choices = others.slice(0, 10).map((name) => quote(name));
  const remedy = `--conversation-field names the column that does${choices.length === 0 ? "" : `, such as ${choices.join(", ")}`}`;
  await tell(
    "no-conversation-column",
    `${source.label}: no known column tells the chats apart, so ${outcome}; ${remedy}`,
  );
}

async function* withoutErased(
  { source, tell }: TableImport,
  records: AsyncIterable<SourceRecord>,
  earlier: EarlierImport,
): AsyncGenerator<SourceRecord, void> {
  let [place, hasErased] = [0, false];
  for await (const record of records) {
    place += 1;
    if (earlier.isErased(place)) hasErased = true;
    else yield record;
  }
  if (hasErased)
    await tell(
      "erased",
      `${source.label}: rows that were erased in ${quote(earlier.contextId)} are left out; a new --source NAME imports them too`,
    );
}
