/**
 * A conversation of Pydantic AI, or the history of its snapshots: messages that name their parent, and entries that name the last
 * one. A history that changes is stored again from the changed message, and the copies keep their times.
 *
 * @module
 */

import { idOf } from "../../../adapters/names.ts";
import { asList, asObject, firstText, isJsonObject, type JsonObject } from "../../../core/json-values.ts";
import { dataPart, type Message, type Part, type StoredMessage, storedMessage } from "../../message.ts";
import type { FormatReader, History, Outcome, StoredValue } from "../format-reader.ts";
import type { FrameworkFormat } from "../format.ts";
import { contentKeyOf, interleaved, marked } from "../history-order.ts";
import { costOf, tokensOf, userIn } from "../message-of.ts";
import { callOf, fileOf, prose, resultParts } from "../parts.ts";
import { parseJson, timeNsOf } from "../values.ts";
import { mediaKind, pydanticAiEntry } from "./words.ts";
import { pydanticAiGuide } from "./sender-guide.ts";

interface Link {
  readonly parent: Link | undefined;
  /** The id of the first message of its history. */
  readonly rootId: string;
  readonly lacksBeginning: boolean;
  readonly messages: readonly StoredMessage[];
}

const decoder = new TextDecoder();

class PydanticAiReader implements FormatReader {
  readonly #links = new Map<string, Link>();
  /** By time and content. */
  readonly #messages = new Map<string, StoredMessage>();
  readonly #rootIds = new Map<StoredMessage, string>();
  /** The names of the agents that another run has called, by run. */
  readonly #subagents = new Map<string, string>();
  #head: Link | undefined;
  /** Snapshots of independent runs share a context, and do not replace each other. */
  #hasSnapshots = false;
  readonly #users = new Set<string | undefined>();
  /** The application decides whether a scope is a person, a team or a channel. */
  #scope: string | undefined;

  add(value: StoredValue): Outcome {
    const { key, metadata } = value;
    if (!/^(?:message:|(?:record|head|run)$)/.test(key)) return "foreign";
    const json = parseJson(value.payload);
    if (json === undefined) return "unreadable";
    const fields = asObject(json);
    const agent = this.#subagents.get(idOf(metadata["run"] ?? "") ?? "");
    this.#hasSnapshots ||= "run" in metadata;
    this.#users.add(userIn(fields["metadata"]));
    this.#scope ??= firstText(fields["scope"]);
    if (key === "run") {
      const { run_id, parent_run_id, agent_name } = fields;
      if (parent_run_id) this.#subagents.set(firstText(run_id) ?? "", firstText(agent_name) ?? "subagent");
      return "read";
    }
    const id = key.startsWith("message:")
      ? key.slice("message:".length)
      : firstText(fields["head_id"], fields["message"]);
    if (key.startsWith("message:")) {
      if (!isJsonObject(fields["message"])) return "unreadable";
      this.#addLink(
        id ?? "",
        firstText(fields["parent"]),
        messagesOf(fields["message"]).map((message) => this.#once({ ...message, agent }, value)),
      );
    }
    if (agent === undefined) this.#head = this.#links.get(id ?? "");
    return "read";
  }

  history(): History {
    const chain: Link[] = [];
    for (let link = this.#head; link !== undefined; link = link.parent) chain.push(link);
    const current = new Set(chain.toReversed().flatMap(({ messages }) => messages));
    const lacksBeginning = this.#head?.lacksBeginning ?? false;
    const messages = interleaved(this.#messages.values(), current).map((message) => {
      if (current.has(message)) return message;
      if (this.#rootIds.get(message) === this.#head?.rootId) return marked(message, "branch");
      return marked(message, this.#hasSnapshots || lacksBeginning ? undefined : "removed");
    });
    return { messages, users: this.#users, owner: this.#scope, lacksBeginning };
  }

  #addLink(id: string, parentId: string | undefined, messages: readonly StoredMessage[]): void {
    const parent = this.#links.get(parentId ?? "");
    const rootId = parent?.rootId ?? id;
    this.#links.set(id, {
      parent,
      rootId,
      lacksBeginning: parent?.lacksBeginning ?? parentId !== undefined,
      messages,
    });
    for (const message of messages) this.#rootIds.set(message, rootId);
  }

  #once(message: Message, value: StoredValue): StoredMessage {
    const key = `${message.timeNs} ${contentKeyOf(message)}`;
    const stored = this.#messages.get(key) ?? storedMessage(message, value);
    this.#messages.set(key, stored);
    return stored;
  }
}

/** The conversation store and the step store share their prefix, and the ids of conversations. */
export const pydanticAi: FrameworkFormat = {
  recognises: ({ key, payload }) =>
    /^message:[\da-f-]{36,64}$/.test(key) && decoder.decode(payload.subarray(0, 9)) === '{"parent"',
  Reader: PydanticAiReader,
  wordsOf: pydanticAiEntry,
  senderGuide: pydanticAiGuide,
  layout: {
    ownerOf(contextId, { key, payload }) {
      const [prefix, folder, name] = segmentsOf(contextId);
      if (folder === "histories") return { prefix: `${prefix}conversations/${name}` };
      const isOfRun = folder === "runs" && /^(?:run|event|snapshot)$/.test(key);
      const id = isOfRun ? firstText(asObject(parseJson(payload))["conversation_id"]) : undefined;
      return id === undefined ? undefined : { prefix: `${prefix}histories/`, id };
    },
    candidatesOf(contextId) {
      const [prefix, folder, name] = segmentsOf(contextId);
      return folder === "conversations" ? [{ contextId: `${prefix}histories/${name}`, role: "history" }] : [];
    },
    pointerIn(contextId, { metadata: { run = "" } }) {
      const [prefix, folder] = segmentsOf(contextId);
      const isPointer = folder === "histories" && /^[\w.%~-]{1,256}$/.test(run);
      return isPointer ? { contextId: `${prefix}runs/${run}`, role: "run" } : undefined;
    },
  },
};

function segmentsOf(contextId: string): [prefix: string, folder: string, name: string] {
  const [, prefix = "", folder = "", name = ""] =
    /^(.*)(conversations|histories|runs)\/([^/]+)$/s.exec(contextId) ?? [];
  return [prefix, folder, name];
}

/** A request has parts of several roles. Every request repeats the instructions, which have no time and so are shown once. */
function messagesOf(fields: JsonObject): Message[] {
  const { kind, parts, instructions, timestamp, usage, model_name } = fields;
  const stored = asList(parts).map(asObject);
  const messages: Message[] =
    kind === "response"
      ? [
          {
            role: "assistant",
            parts: stored.flatMap(partsOf),
            timeNs: timeNsOf(timestamp),
            tokens: tokensOf(usage),
            model: firstText(model_name),
            cost: costOf(usage, fields["provider_details"]),
            responseId: firstText(fields["provider_response_id"]),
          },
        ]
      : [
          { role: "system", parts: prose("text", instructions) },
          ...stored.map((part) => ({
            role: roleOf(part),
            parts: partsOf(part),
            timeNs: timeNsOf(part["timestamp"] ?? timestamp),
          })),
        ];
  return messages.filter((message) => message.parts.length > 0 || message.tokens !== undefined);
}

function roleOf({ part_kind, tool_name }: JsonObject): string {
  return tool_name ? "tool" : part_kind === "user-prompt" ? "user" : "system";
}

function partsOf(part: JsonObject): Part[] {
  const { content, tool_name, tool_call_id, outcome = "success" } = part;
  const kind = firstText(part["part_kind"]) ?? "part";
  if (kind === "thinking") return prose("reasoning", content);
  if (kind.endsWith("tool-call")) return [callOf({ ...part, name: tool_name })];
  if (tool_name) {
    const isError = kind === "retry-prompt" || outcome !== "success";
    return resultParts(firstText(tool_call_id) ?? "", firstText(tool_name), content, isError);
  }
  if (!/^(?:text|file|\w+-prompt)$/.test(kind)) return [dataPart(kind, part)];
  return (Array.isArray(content) ? content : [content]).flatMap(contentParts);
}

function contentParts(content: unknown): Part[] {
  if (typeof content === "string") return prose("text", content);
  const fields = asObject(content);
  const kind = firstText(fields["kind"]) ?? "content";
  if (kind === "cache-point") return [];
  if (kind === "text-content") return prose("text", fields["content"]);
  return [mediaKind.test(kind) ? fileOf(fields) : dataPart(kind, content)];
}
