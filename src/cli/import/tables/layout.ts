/**
 * Tells from the flags and the first rows whether a table is a chat, and what its columns mean.
 *
 * @module
 */

import { messageOf } from "../../../readers/formats/message-of.ts";
import { isMessage } from "../../../readers/formats/plain/import.ts";
import { Fields } from "../../../readers/formats/record-fields.ts";
import { quote } from "../../../core/errors.ts";
import { unlessThrown } from "../../../core/unless-thrown.ts";
import type { ImportOptions } from "../grammar.ts";
import { columnNames, columnsNamed, isAmong, looseName } from "./names.ts";
import { isDate } from "./row-time.ts";
import { Speakers } from "./speakers.ts";

/** A row has a speaker and a text. */
export interface SpokenForm {
  readonly kind: "spoken";
  readonly role: string;
  /** Undefined if the rows are messages in the style of OpenAI already. */
  readonly content: string | undefined;
  readonly speakers: Speakers;
  /** The role of unknown speakers, if only the other side is known. */
  readonly otherRole: string | undefined;
}

/** A row has a question and its answer. */
export interface PairForm {
  readonly kind: "pair";
  readonly question: string;
  readonly answer: string;
}

/** A cell has a whole message as JSON, as LangChain's SQL history and n8n store it. */
export interface EmbeddedForm {
  readonly kind: "embedded";
  readonly content: string;
}

type Form = SpokenForm | PairForm | EmbeddedForm;

export interface Layout {
  readonly form: Form;
  readonly conversation: string | undefined;
  /** The further columns of a conversation's id, if a flag names several. */
  readonly qualifiers: readonly string[];
  readonly user: string | undefined;
  readonly times: readonly string[];
  /** The column that numbers the messages of a conversation. */
  readonly position: string | undefined;
  readonly id: string | undefined;
  /** The columns without a known meaning. */
  readonly others: readonly string[];
  /** As the flag names them. */
  readonly ignored: readonly string[];
}

/** What a table has beside its messages. The more it has, the less their columns must prove. */
interface Evidence {
  readonly isChat: boolean;
  readonly conversation: string | undefined;
  readonly user: string | undefined;
}

/** A text with letters that is neither JSON nor a truth value. */
const wording = /^(?![{[]|(?:true|false)$)\P{L}*\p{L}/iu;
/** Logs have users, clients, admins and agents too. */
const chatSpeaker = /^(?:assistant|ai|bot|chatbot|tutor|human|customer|visitor)$/i;
/** The columns whose times may differ in the next export. */
const changingTime = /updat|modif|chang|clos|solv|last|export/i;

export const columnFlagsText = "--role-field and --content-field, or --question-field and --answer-field";

/** Tells if a flag says that the input is a chat table. */
export function hasChatFlags(options: ImportOptions): boolean {
  const { conversationField, userField, roleField, contentField, questionField, answerField } = options;
  const field = conversationField ?? userField ?? roleField ?? contentField ?? questionField ?? answerField;
  return (field ?? options.userRole ?? options.assistantRole) !== undefined;
}

/** Returns undefined for a table that is no chat. Throws an Error if the flags do not fit it. */
export function layoutOf(rows: readonly Fields[], options: ImportOptions): Layout | undefined {
  const { ignoreField: ignored = [] } = options;
  const table = new Sample(rows, ignored);
  const [conversation = table.named(columnNames.conversation)[0], ...qualifiers] = table.givenList(
    options.conversationField,
    "--conversation-field",
  );
  const givenUser = table.given(options.userField, "--user-field");
  const users = table.named(columnNames.user);
  const isChat = hasChatFlags(options) || options.shape === "messages";
  const form = formOf(table, options, { isChat, conversation, user: givenUser ?? users[0] });
  if (form === undefined) {
    if (!hasChatFlags(options)) return undefined;
    throw new Error(`name the columns of the messages with ${columnFlagsText}; ${table.columnsText}`);
  }
  const taken = columnsOf(form);
  const hasNamedUsers = form.kind === "spoken" && form.otherRole === "user" && table.hasNames(form.role);
  const user =
    givenUser ?? users.find((name) => !taken.includes(name)) ?? (hasNamedUsers ? form.role : undefined);
  const givenTime = table.given(options.timeField, "--time-field");
  const times = givenTime === undefined ? timeColumnsOf(table, form) : [givenTime];
  const [position] = table.named(columnNames.position);
  const id = options.idField ?? table.named(columnNames.id)[0];
  const known = new Set([...taken, ...times, conversation, ...qualifiers, user, position]);
  const others = table.columns.filter((name) => !known.has(name));
  return { form, conversation, qualifiers, user, times, position, id, others, ignored };
}

/** Throws an Error for a table that has the columns of a chat, but whose speakers tell no side. */
export function refuseUnknownSpeakers(rows: readonly Fields[], options: ImportOptions): void {
  const table = new Sample(rows, options.ignoreField ?? []);
  const [role] = table.named(columnNames.role);
  const hasChatColumns = [columnNames.conversation, columnNames.content].every(
    (names) => table.named(names).length > 0,
  );
  if (role === undefined || !hasChatColumns || table.named(columnNames.log).length > 0) return;
  const cells = [...new Set(rows.flatMap((row) => row.text(role) ?? []))];
  const speakers = new Speakers(role, options, cells);
  if (cells.some((cell) => speakers.roleOf(cell, undefined) !== undefined)) return;
  const names = cells.slice(0, 5).map((cell) => quote(cell));
  throw new Error(
    `the table looks like a chat, but column ${quote(role)} tells no side: ${names.join(", ")}; name one side with --assistant-role or --user-role, or give --shape records`,
  );
}

/** Returns the message in a cell, and its role; undefined if the cell has something else. */
export function embeddedMessageOf(row: Fields, column: string): { json: string; role: string } | undefined {
  const json = row.text(column)?.trim() ?? row.members.get(column) ?? "";
  const role = json.startsWith("{") ? unlessThrown(() => messageOf(JSON.parse(json)))?.role : undefined;
  return role === undefined ? undefined : { json, role };
}

function timeColumnsOf(table: Sample, form: Form): string[] {
  const { time, messageTime } = columnNames;
  // Stored messages are recognised by the time that version 0.4.0 gave them.
  const hasMessages = form.kind === "spoken" && form.content === undefined;
  const named = hasMessages ? table.named(time, messageTime) : table.named(messageTime, time);
  if (named.length > 0) return named;
  const isMoment = (text: string = ""): boolean => text.includes(":") && isDate(text);
  const found = table.columns.find(
    (column) => !changingTime.test(column) && table.shareOf((row) => isMoment(row.text(column))) >= 0.8,
  );
  return found === undefined ? [] : [found];
}

function columnsOf(form: Form): string[] {
  if (form.kind === "pair") return [form.question, form.answer];
  return form.kind === "embedded" ? [form.content] : [form.role, form.content ?? "content"];
}

function formOf(table: Sample, options: ImportOptions, evidence: Evidence): Form | undefined {
  if ((options.questionField ?? options.answerField) !== undefined)
    return pairFormOf(table, options, evidence);
  const role = table.given(options.roleField, "--role-field");
  const givenContent = table.given(options.contentField, "--content-field");
  if ((role ?? givenContent) === undefined && table.rows.slice(0, 1).some(isMessage)) {
    const speakers = new Speakers("role", options);
    return { kind: "spoken", role: "role", content: undefined, speakers, otherRole: givenOtherRole(options) };
  }
  const isLikely = evidence.isChat || evidence.conversation !== undefined;
  const embedded = (
    givenContent === undefined ? columnsNamed(table.columns, ["message"]) : [givenContent]
  ).find((column) => table.shareOf((row) => embeddedMessageOf(row, column) !== undefined) >= 0.5);
  if (embedded !== undefined && isLikely) return { kind: "embedded", content: embedded };
  const content =
    givenContent ?? table.named(columnNames.content, isLikely ? columnNames.possibleContent : [])[0];
  const spoken = content === undefined ? undefined : spokenFormOf(table, role, content, options, evidence);
  const hasBothSides = spoken !== undefined && spoken.otherRole === undefined;
  if (hasBothSides || (role ?? givenContent ?? options.userRole ?? options.assistantRole) !== undefined)
    return spoken;
  return pairFormOf(table, options, evidence) ?? spoken;
}

function spokenFormOf(
  table: Sample,
  givenRole: string | undefined,
  content: string,
  options: ImportOptions,
  { isChat, conversation, user }: Evidence,
): SpokenForm | undefined {
  const usual =
    givenRole === undefined
      ? table.named(columnNames.role, columnNames.isUser, columnNames.isAssistant)
      : [givenRole];
  const hasOwner = isChat || (conversation ?? user) !== undefined;
  const possible = givenRole === undefined && hasOwner ? table.named(columnNames.possibleRole) : [];
  const mayBeLog =
    !isChat &&
    table.named(columnNames.log, conversation === undefined ? columnNames.possibleLog : []).length > 0;
  const candidates = [...usual, ...possible].flatMap((role) => {
    const cells = table.rows.flatMap((row) => row.text(role) ?? []);
    if (mayBeLog && !cells.some((cell) => chatSpeaker.test(cell))) return [];
    const speakers = new Speakers(role, options, cells);
    const roles = table.rows.map((row) =>
      speakers.roleOf(row.text(role) ?? "", user === undefined || user === role ? undefined : row.text(user)),
    );
    const missing = ["user", "assistant"].filter((side) => !roles.includes(side));
    const share = roles.filter((each) => each !== undefined).length / roles.length;
    // An audit log has only the roles of the staff.
    const mayHaveUser = roles.includes("user") || (roles.includes("assistant") && share < 1);
    const fits = usual.includes(role)
      ? isChat ||
        (missing.length === 0 && share >= 0.5) ||
        (mayHaveUser && conversation !== undefined && share >= 0.2)
      : (missing.length === 0 && share >= 0.75) || (missing.length < 2 && isChat);
    const otherRole = givenOtherRole(options) ?? (missing.length === 1 ? missing[0] : undefined);
    return fits
      ? [{ form: { kind: "spoken", role, content, speakers, otherRole } as const, missing, share }]
      : [];
  });
  return candidates.toSorted((a, b) => a.missing.length - b.missing.length || b.share - a.share)[0]?.form;
}

function givenOtherRole({ userRole, assistantRole }: ImportOptions): string | undefined {
  if ((userRole === undefined) === (assistantRole === undefined)) return undefined;
  return userRole === undefined ? "user" : "assistant";
}

function pairFormOf(
  table: Sample,
  options: ImportOptions,
  { isChat, conversation, user }: Evidence,
): PairForm | undefined {
  const question =
    table.given(options.questionField, "--question-field") ??
    table.named(columnNames.question, columnNames.possibleQuestion)[0];
  const answer =
    table.given(options.answerField, "--answer-field") ??
    table.named(columnNames.answer, columnNames.possibleAnswer)[0];
  if (question === undefined || answer === undefined) return undefined;
  // Test sets number their cases, and the logs of tools have inputs and outputs.
  const hasChats = conversation !== undefined && !looseName(conversation).startsWith("case");
  const isDated = user !== question && table.named(columnNames.time).length > 0;
  const namesSpeaker =
    table.named(columnNames.question, ["user", "human"]).includes(question) &&
    table.named(columnNames.answer, ["assistant", "bot", "ai"]).includes(answer);
  const isLog = table.named(["tool", "toolname", "level", "event", "method"]).length > 0;
  const hasWords = [question, answer].every(
    (column) => table.shareOf((row) => wording.test(row.text(column) ?? "")) >= 0.5,
  );
  const hasOwnedChats = hasChats && user !== undefined && user !== question;
  const fits =
    isChat ||
    (hasWords && namesSpeaker) ||
    (!isLog && (hasOwnedChats || (hasWords && (hasChats || isDated))));
  return fits ? { kind: "pair", question, answer } : undefined;
}

/** The first rows of a table. */
class Sample {
  readonly rows: readonly Fields[];
  readonly columns: readonly string[];

  constructor(rows: readonly Fields[], ignored: readonly string[]) {
    this.rows = rows;
    const outer = [...new Set(rows.flatMap(({ members }) => [...members.keys()]))];
    const inner = columnsNamed(outer, columnNames.person).flatMap((person) =>
      rows.flatMap(({ members }) =>
        Array.from(new Fields(members.get(person) ?? "").members.keys(), (name) => `${person}.${name}`),
      ),
    );
    this.columns = [...new Set([...outer, ...inner])].filter((column) => !isAmong(column, ignored));
  }

  get columnsText(): string {
    const names = this.columns.slice(0, 20).map((name) => quote(name));
    return names.length === 0 ? "the records have no fields" : `the columns are ${names.join(", ")}`;
  }

  /** Leaves out columns without text. */
  named(...lists: (readonly string[])[]): string[] {
    return columnsNamed(this.columns, lists.flat()).filter((column) => this.#hasText(column));
  }

  /** Returns the column that a flag names. Throws an Error if there is none. */
  given(name: string | undefined, flag: string): string | undefined {
    if (name === undefined || this.columns.includes(name) || this.#hasText(name)) return name;
    const column = this.columns.find((each) => looseName(each) === looseName(name));
    if (column === undefined) throw new Error(`${flag} ${quote(name)} names no column; ${this.columnsText}`);
    return column;
  }

  /** Like `given`, for names that are separated by commas. */
  givenList(names: string | undefined, flag: string): string[] {
    if (names === undefined) return [];
    return (this.columns.includes(names) ? [names] : names.split(",")).flatMap(
      (name) => this.given(name, flag) ?? [],
    );
  }

  /** Tells if a column of speakers names people. One with two values names the sides. */
  hasNames(column: string): boolean {
    return new Set(this.rows.flatMap((row) => row.text(column) ?? [])).size > 2;
  }

  shareOf(matches: (row: Fields) => boolean): number {
    return this.rows.filter(matches).length / this.rows.length;
  }

  #hasText(column: string): boolean {
    return this.rows.some((row) => row.text(column) !== undefined);
  }
}
