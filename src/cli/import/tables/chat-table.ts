/**
 * Turns the rows of a chat table into messages with `role`, `content` and `user_id`, which keep the other columns.
 *
 * @module
 */

import { hash } from "node:crypto";
import { roles } from "../../../readers/formats/message-of.ts";
import { conversationIdNames, messageKeyOf } from "../../../readers/formats/plain/import.ts";
import { Fields } from "../../../readers/formats/record-fields.ts";
import { compactJson } from "../../../core/json-lines/compact-json.ts";
import { CallColumns } from "./call-columns.ts";
import { embeddedMessageOf, type Layout, type PairForm, type SpokenForm } from "./layout.ts";
import { columnNames, columnsNamed } from "./names.ts";

export interface RowMessage {
  readonly key: string;
  /** Undefined if the row is stored as it is. */
  readonly json: string | undefined;
}

/** What tells the conversations apart. */
type Grouping = "column" | "user" | "row" | "none";

/** By name, as JSON. */
type Members = Map<string, string>;

/** How databases and data frames write an empty cell. */
const missingValue = /^(?:null|none|nan|n\/a|\\N|-)$/i;
/** The members in which the reader of conversations looks for a user. */
const userMembers = ["user_id", "userId", "user"];
const noMessage: readonly RowMessage[] = [{ key: "record", json: undefined }];

export class ChatTable {
  readonly layout: Layout;
  readonly grouping: Grouping;
  /** True if the rows have `role` and `content` already. They keep their keys, and the contexts that their ids give. */
  readonly hasMessages: boolean;
  readonly calls: CallColumns;
  readonly #stem: string | undefined;
  /** True if the user column names the author of each row, and so the staff too. */
  readonly #namesAuthors: boolean;

  /** `rows` are the first of the table, and `stem` is the name of its file. */
  constructor(layout: Layout, rows: readonly Fields[], stem: string | undefined) {
    this.layout = layout;
    this.#stem = stem;
    this.calls = new CallColumns(rows, layout.ignored);
    this.hasMessages = layout.form.kind === "spoken" && layout.form.content === undefined;
    const namesOf = (role: string): (string | undefined)[] =>
      rows.filter((row) => this.roleOf(row) === role).map((row) => cellOf(row, layout.user));
    const users = new Set(namesOf("user").filter((name) => name !== undefined));
    const answering = namesOf("assistant");
    const answersToUsers = answering.filter((name) => name !== undefined && users.has(name)).length;
    this.#namesAuthors = users.size > 0 && answersToUsers < answering.length / 2;
    if (layout.conversation !== undefined) this.grouping = "column";
    else if (!this.#namesAuthors && users.size > (this.hasMessages ? 1 : 0)) this.grouping = "user";
    else this.grouping = layout.form.kind === "pair" ? "row" : "none";
  }

  /** Returns undefined for a row that names no conversation. Ids outlast an erasure, so a user's name is hashed. */
  conversationOf(row: Fields): string | undefined {
    const { form, conversation, qualifiers, user, times } = this.layout;
    if (this.grouping === "row" && form.kind === "pair")
      return hashedName(
        "row",
        JSON.stringify([...times, form.question, form.answer].map((column) => row.text(column))),
      );
    if (qualifiers.length > 0) {
      const names = [conversation, ...qualifiers].map((column) => {
        const cell = cellOf(row, column);
        return cell !== undefined && column === user ? hashedName("user", cell) : cell;
      });
      return names.includes(undefined) ? undefined : names.join("/");
    }
    if (this.hasMessages && this.#hasUsualIds()) {
      const id = row.text(conversation ?? "") ?? row.usual(conversationIdNames)[0];
      if (id !== undefined || this.grouping !== "user") return id;
    }
    const name = this.#namesAuthors || this.grouping === "none" ? undefined : cellOf(row, user);
    return cellOf(row, conversation) ?? (name === undefined ? undefined : hashedName("user", name));
  }

  /** Returns the context below the prefix; undefined if only a flag can give one. */
  contextOf(row: Fields): string | undefined {
    const isWholeFile =
      this.grouping === "none" || (this.grouping === "column" && this.hasMessages && this.#hasUsualIds());
    return this.conversationOf(row) ?? (isWholeFile ? this.#stem : `${this.#stem ?? "input"}-unassigned`);
  }

  /** Returns the role of the row's first message. */
  roleOf(row: Fields): string | undefined {
    const { form } = this.layout;
    if (form.kind === "pair") return "user";
    if (form.kind === "embedded") return embeddedMessageOf(row, form.content)?.role;
    const speaker = row.text(form.role)?.trim();
    // Tables that were joined repeat their header.
    if (
      speaker === undefined ||
      (speaker === form.role && row.text(form.content ?? "") === form.content && !this.hasMessages)
    )
      return undefined;
    return this.#knownRoleOf(row, form) ?? form.otherRole ?? speaker;
  }

  unknownSpeakerOf(row: Fields): string | undefined {
    const { form } = this.layout;
    return form.kind === "spoken" && this.#knownRoleOf(row, form) === undefined
      ? row.text(form.role)
      : undefined;
  }

  hasMessage(row: Fields): boolean {
    return this.hasMessages ? this.roleOf(row) !== undefined : this.messagesOf(row) !== noMessage;
  }

  /** Returns the column of the speaker or the text, if a short row of CSV has no cell for it. */
  lackingColumnOf({ members }: Fields): string | undefined {
    const { form } = this.layout;
    const needed =
      form.kind === "spoken"
        ? [form.role, form.content]
        : [form.kind === "pair" ? form.question : form.content];
    return needed.find((column) => column !== undefined && !column.includes(".") && !members.has(column));
  }

  /**
   * Returns a column that may tell apart the chats which these rows would join. It changes within a conversation, but not from a
   * question to its answer.
   */
  possibleConversationColumn(rows: readonly Fields[]): string | undefined {
    if (this.grouping === "column" || this.grouping === "row") return undefined;
    const chats = [...Map.groupBy(rows, (row) => this.conversationOf(row)).values()].map((chat) =>
      chat.flatMap((row, at) => {
        const before = chat[at - 1];
        return before === undefined
          ? []
          : [{ before, row, isAnswer: this.roleOf(row) === "assistant" && this.roleOf(before) === "user" }];
      }),
    );
    const steps = chats.flat();
    const answers = steps.filter(({ isAnswer }) => isAnswer);
    return this.layout.others.find((column) => {
      const changes = ({ before, row }: (typeof steps)[number]): boolean =>
        before.text(column) !== row.text(column);
      const values = new Set(rows.map((row) => row.text(column)));
      const isKept =
        answers.length > 0 ? answers.filter(changes).length <= answers.length / 2 : values.size < rows.length;
      return (
        !values.has(undefined) &&
        columnsNamed([column], columnNames.model).length === 0 &&
        isKept &&
        steps.some(changes)
      );
    });
  }

  /** A row without a message gives a plain record. */
  messagesOf(row: Fields): readonly RowMessage[] {
    const { form } = this.layout;
    if (form.kind === "pair") return this.#pairOf(row, form);
    if (form.kind === "embedded") return this.#embeddedOf(row, form.content);
    const role = this.roleOf(row);
    if (form.content === undefined) return [this.#completed(row, role)];
    const content = this.#contentOf(row, form.content, role);
    if (role === undefined || content === undefined) return noMessage;
    return [this.#message(row, role, content, [form.content])];
  }

  #knownRoleOf(row: Fields, { role, speakers }: SpokenForm): string | undefined {
    const { user } = this.layout;
    return speakers.roleOf(row.text(role)?.trim() ?? "", user === role ? undefined : cellOf(row, user));
  }

  #hasUsualIds(): boolean {
    const { conversation } = this.layout;
    return (
      conversation === undefined ||
      conversationIdNames.includes(conversation.toLowerCase().replaceAll(/[ _@-]/g, ""))
    );
  }

  #pairOf(row: Fields, { question, answer }: PairForm): readonly RowMessage[] {
    const messages = Object.entries({ user: question, assistant: answer }).flatMap(([role, column]) => {
      const content = this.#contentOf(row, column, role);
      return content === undefined ? [] : [this.#message(row, role, content, [question, answer])];
    });
    return messages.length === 0 ? noMessage : messages;
  }

  #embeddedOf(row: Fields, column: string): readonly RowMessage[] {
    const embedded = embeddedMessageOf(row, column);
    if (embedded === undefined) return noMessage;
    const members = new Map(row.members);
    members.delete(column);
    // The message's own members replace those from the columns.
    if (embedded.role === "assistant") this.#setCall(members, row);
    const message = new Fields(compactJson(embedded.json, Infinity) ?? "{}");
    // Python's LangChain has the fields in `data`, and a serialised object in `kwargs`.
    const inner = message.members.get("data") ?? message.members.get("kwargs");
    for (const [name, json] of (inner === undefined ? message : new Fields(inner)).members)
      if (json !== "null") replace(members, name, json);
    replace(members, "role", JSON.stringify(embedded.role));
    this.#setUser(members, row, embedded.role);
    return [{ key: embedded.role, json: objectOf(members) }];
  }

  #message(row: Fields, role: string, content: string, textColumns: readonly string[]): RowMessage {
    const members = new Map(row.members);
    for (const column of textColumns) members.delete(column);
    replace(members, "role", JSON.stringify(role));
    replace(members, "content", content);
    this.#setUser(members, row, role);
    if (role === "assistant") this.#setCall(members, row);
    return { key: role, json: objectOf(members) };
  }

  /** Changes a message only where the reader of conversations would miss its role or its user. */
  #completed(row: Fields, role: string | undefined): RowMessage {
    const key = messageKeyOf(row);
    if (role === undefined) return { key, json: undefined };
    const members = new Map(row.members);
    if (role !== (roles.get(key) ?? key)) replace(members, "role", JSON.stringify(role));
    this.#setUser(members, row, role);
    if (role === "assistant") this.#setCall(members, row);
    const isChanged = [...members].some(([name, json]) => row.members.get(name) !== json);
    return { key, json: isChanged ? objectOf(members) : undefined };
  }

  /** An answer that has failed needs no text. */
  #contentOf(row: Fields, column: string, role: string | undefined): string | undefined {
    const hasFailed = role === "assistant" && this.calls.errorOf(row) !== undefined;
    return contentOf(row, column) ?? (hasFailed ? '""' : undefined);
  }

  #setCall(members: Members, row: Fields): void {
    for (const [name, value] of Object.entries(this.calls.membersOf(row)))
      replace(members, name, JSON.stringify(value));
  }

  #setUser(members: Members, row: Fields, role: string): void {
    const column = this.layout.user;
    const user = role === "user" || !this.#namesAuthors ? cellOf(row, column) : undefined;
    const present = userMembers.filter((name) => members.has(name) && row.text(name) !== undefined);
    if (user === undefined) {
      if (!this.hasMessages || this.#namesAuthors) for (const name of present) setAside(members, name);
    } else if (row.text(present[0] ?? "user_id") !== user) replace(members, "user_id", JSON.stringify(user));
  }
}

/** The name lacks that of the file, so that the next export finds its conversations. */
function hashedName(grouping: Grouping, text: string): string {
  return `${grouping}-${hash("sha256", text).slice(0, 16)}`;
}

/** Tells if several chats may have this id: it stands for an empty cell, or a spreadsheet has rounded it. */
export function isLostId(id: string): boolean {
  return missingValue.test(id.trim()) || /^\d(?:[.,]\d+)?E\+\d+$/.test(id);
}

function cellOf(row: Fields, column: string | undefined): string | undefined {
  const text = column === undefined ? undefined : row.text(column)?.trim();
  return text === undefined || missingValue.test(text) ? undefined : text;
}

/** Returns a text or a list of parts, as JSON. */
function contentOf(row: Fields, column: string): string | undefined {
  const [text, json = ""] = [row.text(column), row.members.get(column)];
  if (text !== undefined) return JSON.stringify(text);
  return /^[[{]/.test(json) ? json : undefined;
}

function replace(members: Members, name: string, json: string): void {
  if (members.get(name) !== json) setAside(members, name);
  members.set(name, json);
}

/** Keeps a cell under another name. */
function setAside(members: Members, name: string): void {
  const json = members.get(name);
  if (json === undefined) return;
  members.delete(name);
  replace(members, `original_${name}`, json);
}

function objectOf(members: Members): string {
  return `{${[...members].map(([name, json]) => `${JSON.stringify(name)}:${json}`).join(",")}}`;
}
