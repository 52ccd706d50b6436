/**
 * One element of a list of messages, with all that it tells by itself.
 *
 * @module
 */

import { asList, asObject, firstText, type JsonObject } from "../../../core/json-values.ts";
import { dataPart, type Message } from "../../message.ts";
import { fieldsOf, messageOf } from "../message-of.ts";
import { asRejected } from "../parts.ts";
import { unwrapped } from "./values.ts";

export interface Item {
  readonly id?: string | undefined;
  /** Missing for the removal of the message with this id. */
  readonly message?: Message;
  /** The name that the message gives its author. */
  readonly name?: string | undefined;
  /** True if it has the traces of a model's call. Applications also write in the assistant's role. */
  readonly isFromModel?: boolean;
}

/** LangChain gives this id to an answer that has none from its provider. */
export const runId = /^(?:lc_)?run--?[\da-f]{8}-[\da-f-]{27}/;

// The stock texts of LangChain's middleware and of the supervisor, which mark them in no other way in some versions.
const refusalText =
  /^(?:User rejected the tool call|Tool call limit exceeded\.|Execution stopped before this tool call)/;
const handBackText = /^(?:Transferring|Successfully transferred) back to [^\n]+$/;
const limitText = /^(?:Model call limits exceeded|(?:Tool|'[^']+' tool) call limit reached):/;
const modelFailureText = /^Model call failed after \d+ attempts? with /;

/** Returns undefined for an empty message, and for a value that is no message. */
export function itemOf(value: unknown): Item | undefined {
  const outer = asObject(value);
  const fields = { ...fieldsOf(outer) };
  for (const name in fields) fields[name] = unwrapped(fields[name]);
  const id = firstText(fields["id"]);
  if (fields["type"] === "remove" || asList(outer["id"]).at(-1) === "RemoveMessage") return { id };
  const message = messageOf({ id: outer["id"], type: outer["type"], kwargs: fields });
  if (message === undefined) return undefined;
  const { role, tokens, model, responseId } = message;
  const isFromModel =
    role === "assistant" && ((tokens ?? model ?? responseId) !== undefined || runId.test(id ?? ""));
  return {
    id,
    message: isFromModel ? message : withFrameworkMeaning(message, fields),
    // JavaScript calls every agent without a name `model`.
    name: role === "tool" || fields["name"] === "model" ? undefined : firstText(fields["name"]),
    isFromModel,
  };
}

/** Returns the raw form of a value among the messages that `itemOf` does not read, unless it is an empty message. */
export function unknownItemOf(value: unknown): Item | undefined {
  const { content } = fieldsOf(asObject(value));
  const isEmpty =
    value === null || content === "" || content === null || (Array.isArray(content) && content.length === 0);
  return isEmpty ? undefined : { message: { role: "notice", parts: [dataPart("message", value)] } };
}

function withFrameworkMeaning(message: Message, fields: JsonObject): Message {
  const { role, parts } = message;
  const { lc_source: source, lc_data: data } = asObject(fields["additional_kwargs"]);
  const text = firstText(fields["content"]) ?? "";
  if (role === "user") return firstText(source) === undefined ? message : { ...message, role: "notice" };
  const isHandBack =
    handBackText.test(text) &&
    parts.some((part) => "name" in part && part.name?.startsWith("transfer_back_to_"));
  if (isHandBack || (role === "assistant" && limitText.test(text)))
    return { role: "notice", parts: [{ kind: "text", text }] };
  if (role === "assistant" && modelFailureText.test(text))
    return {
      ...message,
      parts: [...parts, { kind: "notice", text: "The call of the model failed.", isError: true }],
    };
  const isRefused =
    asObject(data)["decision"] === "reject" || (fields["status"] === "error" && refusalText.test(text));
  return isRefused ? { ...message, parts: parts.map(asRejected) } : message;
}
