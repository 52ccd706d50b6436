/**
 * The bounds on messages, for both transports.
 *
 * @module
 */

import {
  type JSONRPCMessage,
  parseJSONRPCMessage,
  ProtocolErrorCode,
  type RequestId,
} from "@modelcontextprotocol/server";
import { scanJson } from "../../core/json-scan.ts";
import { limits } from "../../core/limits.ts";
import { utf8Of } from "../../core/readable-payload.ts";
import { utf8Length } from "../../core/utf8.ts";

const idBytesMax = 256;

/** A message, or the JSON that refuses it. */
export type Received = { readonly message: JSONRPCMessage } | { readonly refusal: string };

export function readMessage(bytes: Uint8Array): Received {
  if (bytes.length > limits.mcpMessageBytesMax)
    return invalid(
      `the message has more than ${limits.mcpMessageBytesMax} bytes; send less at once`,
      outerId(bytes),
    );
  const text = utf8Of(bytes) ?? "";
  let values: number;
  try {
    ({ values } = scanJson(text, Number.POSITIVE_INFINITY));
  } catch {
    return { refusal: errorText(ProtocolErrorCode.ParseError, "the message is not JSON in UTF-8") };
  }
  if (text.trimStart().startsWith("[")) return invalid("batches are not served; send one message at a time");
  if (values > limits.mcpValuesMax)
    return invalid(
      `the message has more than ${limits.mcpValuesMax} values; send data as a string`,
      outerId(bytes),
    );
  try {
    const message = parseJSONRPCMessage(JSON.parse(text));
    const isLong = utf8Length(JSON.stringify(idOf(message) ?? 0)) > idBytesMax;
    return isLong ? invalid(`the id has more than ${idBytesMax} bytes; use a shorter one`) : { message };
  } catch {
    return invalid(
      'the message is not JSON-RPC 2.0; send "jsonrpc", "id", "method" and "params"',
      outerId(bytes),
    );
  }
}

/** Returns what is sent in place of an answer that is too long. Only errors of the SDK that repeat a request can be. */
export function replacementOf(answer: string, id: RequestId | undefined): string | undefined {
  if (utf8Length(answer) < limits.mcpAnswerBytesMax) return undefined;
  return errorText(
    ProtocolErrorCode.InvalidParams,
    `the answer is too long; it begins: ${answer.slice(0, 500).toWellFormed()}`,
    id,
  );
}

export function idOf(message: JSONRPCMessage): RequestId | undefined {
  return "id" in message ? message.id : undefined;
}

/** Returns the id of the request that a message cancels, if it does. */
export function cancelledBy(message: JSONRPCMessage): RequestId | undefined {
  const id =
    "method" in message && message.method === "notifications/cancelled" && message.params?.["requestId"];
  return typeof id === "string" || typeof id === "number" ? id : undefined;
}

/** Finds the id before or after the parameters of a message that cannot be used, so that its sender stops waiting. */
function outerId(bytes: Uint8Array): RequestId | undefined {
  const decoder = new TextDecoder();
  const head = decoder.decode(bytes.subarray(0, idBytesMax)).split("{")[1];
  const tail = decoder.decode(bytes.subarray(-idBytesMax)).split("}").at(-2);
  const [, number, text] = /"id"\s*:\s*(?:(\d{1,15})|"([\w.:-]*)")\s*,/.exec(`${head},${tail},`) ?? [];
  return number === undefined ? text : Number(number);
}

function invalid(message: string, id?: RequestId): Received {
  return { refusal: errorText(ProtocolErrorCode.InvalidRequest, message, id) };
}

function errorText(code: number, message: string, id?: RequestId): string {
  return JSON.stringify({ jsonrpc: "2.0", id, error: { code, message } });
}
