/**
 * The messages in the value of a LangGraph channel, or in a write to it.
 *
 * @module
 */

import { unpacked } from "./msgpack.ts";
import { recordValue } from "./words.ts";
import { asList, asObject, firstText, isJsonObject, type JsonObject } from "../../../core/json-values.ts";
import { type Message, noticeOf } from "../../message.ts";
import type { StoredValue } from "../format-reader.ts";
import { fieldsOf, messageOf } from "../message-of.ts";
import { parseJson } from "../values.ts";

export const mainChannel = "messages";
/** The id of a `RemoveMessage` that empties the list. */
export const removeAllId = "__remove_all__";

export interface ChannelItem {
  readonly id: string | undefined;
  /** Undefined for the removal of the message with this id. */
  readonly message: Message | undefined;
}

/** Returns undefined for the output of another serializer. */
export function decoded({ metadata, payload }: StoredValue): unknown {
  const type = metadata["type"] ?? "json";
  if (type === "bytes" || type === "null") return null;
  return type === "msgpack" ? unpacked(payload) : type === "json" ? parseJson(payload) : undefined;
}

export function itemsIn(channel: string, stored: unknown): ChannelItem[] {
  // LangGraph's own channels have copies of inputs, and triggers.
  if (/^(?:__|branch:|join:)/.test(channel)) return [];
  const value = unwrapped(stored);
  const overwritten = asObject(value)["__overwrite__"];
  if (overwritten !== undefined)
    return [{ id: removeAllId, message: undefined }, ...asList(overwritten).flatMap(itemOf)];
  if (Array.isArray(value)) return (channel === mainChannel ? value.map(expanded) : value).flatMap(itemOf);
  return channel === mainChannel ? itemOf(expanded(value)) : "lc" in asObject(value) ? itemOf(value) : [];
}

/** Returns the notice for the write of an error, an interrupt or its answer. Adds an interrupt to `asked`. */
export function noticeIn(
  { channel = "", task = "" }: StoredValue["metadata"],
  checkpointId: string,
  value: unknown,
  asked: Map<string, string[]>,
): Message | undefined {
  const textOf = (detail: unknown): string => firstText(detail) ?? JSON.stringify(detail);
  if (channel === "__error__")
    return noticeOf(`The run failed: ${textOf(asObject(value)["message"] ?? value)}`, true);
  if (channel === "__resume__") {
    // A task writes all the answers that it has got. The graph's own task, whose id is zero, writes the new one.
    const [asker, answers] = /^[0-]+$/.test(task) ? [checkpointId, [value]] : [task, asList(value)];
    const pause = { question: asked.get(asker)?.slice(0, answers.length).at(-1) ?? "", isAnswer: true };
    return noticeOf(`The run is resumed with: ${textOf(answers.at(-1) ?? value)}`, false, pause);
  }
  if (channel !== "__interrupt__") return undefined;
  const question = JSON.stringify([value].flat());
  asked.set(checkpointId, [question]).set(task, [...new Set(asked.get(task)).add(question)]);
  const texts = [value].flat().map((interrupt) => textOf(asObject(interrupt)["value"] ?? null));
  return noticeOf(`The run waits for input: ${texts.join(", ")}`, false, { question, isAnswer: false });
}

/** The reducer of messages also takes a text, or a pair of a role and a text. */
function expanded(value: unknown): unknown {
  if (typeof value === "string") return { role: "user", content: value };
  return Array.isArray(value) && value.length === 2
    ? { role: value[0] as unknown, content: value[1] as unknown }
    : value;
}

function itemOf(value: unknown): ChannelItem[] {
  const outer = asObject(value);
  const fields: JsonObject = Object.fromEntries(
    Object.entries(fieldsOf(outer)).map(([name, field]) => [name, unwrapped(field)]),
  );
  const id = firstText(fields["id"]);
  if (fields["type"] === "remove" || asList(outer["id"]).at(-1) === "RemoveMessage")
    return [{ id, message: undefined }];
  const message = messageOf({ id: outer["id"], type: outer["type"], kwargs: fields });
  if (message === undefined) return [];
  return [
    {
      id,
      message: message.role === "assistant" ? { ...message, agent: firstText(fields["name"]) } : message,
    },
  ];
}

function unwrapped(value: unknown): unknown {
  if (!isJsonObject(value)) return value;
  const inner = value["lg_name"] === "DeltaSnapshot" ? value["value"] : recordValue(value);
  return inner === undefined ? value : inner;
}
