/**
 * What the inputs of one command come to: conversations, users, and records that are no message. Records that were stored before
 * count too.
 *
 * @module
 */

import { frameworkFormatOf } from "../../readers/formats/formats.ts";
import type { Draft } from "../../readers/formats/import-shape.ts";
import { conversationKey } from "../../readers/formats/plain/import.ts";
import { plainFactsOf } from "../../readers/formats/plain/reader.ts";
import { frameworkOf } from "../../readers/formats/recognise.ts";
import { userIn } from "../../readers/formats/message-of.ts";
import type { Fields } from "../../readers/formats/record-fields.ts";
import { parseJson } from "../../readers/formats/values.ts";
import { quote } from "../../core/errors.ts";
import { asObject, firstText } from "../../core/json-values.ts";
import { tracePrefixOf } from "../../core/trace-contexts.ts";
import { countText } from "../text.ts";
import type { ImportedEntry } from "./entry-maker.ts";
import { columnFlagsText } from "./tables/layout.ts";
import { isChatHeader } from "./tables/names.ts";
import { TraceTally } from "./telemetry/trace-tally.ts";

export interface Made {
  readonly conversations: number;
  readonly users: number;
  readonly recordsWithoutMessage: number;
}

/** A context is taken for no conversation after so many plain records, which spares reading the others. */
const triedRecordsMax = 100;
const sentence = /\p{L} \p{L}+ \p{L}|\p{L}[?!。？]/u;

export class ImportReport {
  /** True if plain records have the columns or the sentences of a chat. */
  mayHaveChats = false;
  readonly traces = new TraceTally();
  readonly #conversations = new Set<string>();
  readonly #users = new Set<string>();
  /** Their entries are messages or the framework's bookkeeping. */
  readonly #frameworkContexts = new Set<string>();
  /** By context, the records before its first message. */
  readonly #tried = new Map<string, number>();
  /** The user in the fields of the chat whose messages follow. */
  #opening: { readonly contextId: string; readonly user: string | undefined } | undefined;
  #withoutMessage = 0;
  #firstWithoutMessage = "";
  #hasTable = false;

  get made(): Made {
    return {
      conversations: this.#conversations.size + this.traces.conversations,
      users: this.#users.union(this.traces.users).size,
      recordsWithoutMessage: this.#withoutMessage,
    };
  }

  /** The texts of the report by the names of their notices, the summary last. */
  get notices(): Map<string, string> {
    const notices = new Map<string, string>();
    if (this.#withoutMessage > 0)
      notices.set(
        "no-message",
        `${countText(this.#withoutMessage, "record", "records")} became no message, the first at ${this.#firstWithoutMessage}`,
      );
    if (this.traces.tracesWithoutChat > 0)
      notices.set(
        "no-chat",
        `${countText(this.traces.tracesWithoutChat, "trace has", "traces have")} no message and no call of a model; from Langfuse, import the observations too`,
      );
    const { conversations, users } = this.made;
    const hint = this.#hasTable && users === 0 ? "; --user-field names the column of the user" : "";
    return notices.set(
      "made",
      `${countText(conversations, "conversation", "conversations")}, ${countText(users, "user", "users")}${hint}`,
    );
  }

  addConversation(id: string, user: string | undefined): void {
    if (!this.#conversations.has(id)) this.#conversations.add(copyOf(id));
    if (user !== undefined && !this.#users.has(user)) this.#users.add(copyOf(user));
  }

  /** `label` names the input. */
  addEntry(entry: ImportedEntry, { kind, fields, outer }: Draft, label: string, line: number): void {
    const { contextId } = entry;
    if (kind === "transcript")
      return this.addConversation(contextId.replace(/\/subagents(?:\/|%2F).*/s, ""), undefined);
    if (kind === undefined && (this.#addTraceEntry(entry) || this.#addFrameworkEntry(entry))) return;
    const isRow = kind === "table" || (kind === "message" && outer === undefined);
    const tried = this.#conversations.has(contextId) ? 0 : (this.#tried.get(contextId) ?? 0);
    const facts = kind !== "record" || tried < triedRecordsMax ? plainFactsOf(entry) : undefined;
    if (facts?.hasMessages === true) {
      this.#hasTable ||= isRow;
      const opener = this.#opening?.contextId === contextId ? this.#opening.user : undefined;
      this.addConversation(contextId, facts.user ?? opener);
    } else if (kind !== "record" && entry.key.endsWith(conversationKey))
      this.#opening = { contextId, user: facts?.user };
    else {
      this.#tried.set(tried === 0 ? copyOf(contextId) : contextId, tried + 1);
      this.#withoutMessage += 1;
      this.#firstWithoutMessage ||= `${label}, line ${line}${kind === "record" || isRow ? remedyText(fields, isRow) : ""}`;
      if (this.#withoutMessage <= triedRecordsMax)
        this.mayHaveChats ||= kind === "record" ? looksLikeChat(fields) : kind !== undefined;
    }
  }

  /** Returns false unless the entry of a dump is a span, a log record or the pointer to a trace. */
  #addTraceEntry({ contextId, key, payload }: ImportedEntry): boolean {
    if (key === "trace")
      return tracePrefixOf(firstText(asObject(parseJson(payload))["context"]) ?? "") !== undefined;
    const isOfTrace = tracePrefixOf(contextId) !== undefined;
    const isTelemetry =
      (key === "span" || key === "log") && (isOfTrace || "resource" in asObject(parseJson(payload)));
    if (isTelemetry)
      this.traces.add({
        contextId,
        traceId: isOfTrace ? contextId.slice(-32) : "",
        items: [{ key, payload }],
      });
    return isTelemetry;
  }

  /** Returns false for an entry of a dump whose context no framework has written. */
  #addFrameworkEntry(entry: ImportedEntry): boolean {
    const { contextId, metadata } = entry;
    if (this.#frameworkContexts.has(contextId)) return true;
    const format = frameworkFormatOf(frameworkOf(entry) ?? "");
    if (format === undefined) return false;
    this.#frameworkContexts.add(copyOf(contextId));
    if (format.layout?.ownerOf(contextId, entry) === undefined)
      this.addConversation(contextId, userIn(metadata) ?? format.userOf?.(contextId));
    return true;
  }
}

function remedyText({ members }: Fields, isRow: boolean): string {
  if (isRow) return ", which lacks a speaker or a text; --role-field and --content-field name their columns";
  const names = [...members.keys()].slice(0, 20).map((name) => quote(name));
  return names.length === 0
    ? ""
    : `, which has ${names.join(", ")}; if it is of a chat, give --conversation-field with ${columnFlagsText}`;
}

function looksLikeChat(fields: Fields): boolean {
  const names = [...fields.members.keys()];
  return (
    isChatHeader(names) ||
    (names.length > 1 && names.some((name) => sentence.test(fields.text(name)?.slice(0, 200) ?? "")))
  );
}

/** A part of a string would keep its whole chunk of the input in memory. */
function copyOf(text: string): string {
  return Buffer.from(text).toString();
}
