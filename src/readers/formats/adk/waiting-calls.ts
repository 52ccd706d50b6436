/**
 * The tool calls of ADK that wait. ADK asks the person through calls of its own, and meanwhile stores a placeholder as the
 * tool's result. Those calls become notices, and the placeholder is no result.
 *
 * @module
 */

import { asList, asObject, firstText, type JsonObject } from "../../../core/json-values.ts";
import { parsed } from "../../../core/payload.ts";
import type { Message, Notice, Part, ToolCall, ToolResult } from "../../message.ts";
import { approvalAnswer, approvalRequest } from "../approvals.ts";
import { asRejected } from "../parts.ts";
import { parseJson } from "../values.ts";

const confirmation = "adk_request_confirmation";
const credential = "adk_request_credential";
const input = "adk_request_input";
const placeholderText = "This tool call requires confirmation, please approve or reject.";
const rejectionText = "This tool call is rejected.";

export class WaitingCalls {
  /** The id of the tool's call, by that of the request for its confirmation. */
  readonly #confirmations = new Map<string, string>();
  readonly #rejected = new Set<string>();
  /** The calls whose result the application sends later, in the user's name. */
  readonly #longRunning = new Set<unknown>();

  /** Takes each event once, in order. */
  read(message: Message, event: JsonObject): Message {
    for (const id of asList(event["long_running_tool_ids"])) this.#longRunning.add(id);
    const isOfTool = ({ kind }: Part): boolean => kind === "call" || kind === "result";
    if (!message.parts.some(isOfTool)) return message;
    const parts = message.parts.flatMap((part) => {
      if (part.kind === "call") return this.#callParts(part);
      return part.kind === "result" ? this.#resultParts(part, event) : [part];
    });
    const isEvent =
      message.tokens === undefined && parts.every(({ kind }) => kind === "notice" || kind === "data");
    return { ...message, parts, role: isEvent ? "system" : message.role };
  }

  #callParts(call: ToolCall): Part[] {
    const { id, name, arguments: value } = call;
    if (name === credential) return [pause("The run waits for a sign-in.", id, false)];
    if (name === input)
      return [pause("The run waits for input.", id, false), { kind: "data", label: "request", value }];
    if (name !== confirmation) return [call];
    const original = asObject(asObject(parseJson(value))["originalFunctionCall"]);
    this.#confirmations.set(id, firstText(original["id"]) ?? "");
    return [approvalRequest(id, firstText(original["name"]), firstText(original["id"]))];
  }

  #resultParts(result: ToolResult, event: JsonObject): Part[] {
    const { callId, name, value, isError } = result;
    if (name === credential) return [pause("The run is resumed after the sign-in.", callId, true)];
    if (name === input)
      return [pause("The run is resumed.", callId, true), { kind: "data", label: "input", value }];
    if (name === confirmation) return this.#decisionParts(result);
    const error = isError ? asObject(parseJson(value))["error"] : undefined;
    if (error === placeholderText) return [];
    if (this.#isInterim(result, event)) return [asInterim(result)];
    return [this.#rejected.delete(callId) || error === rejectionText ? asRejected(result) : result];
  }

  #isInterim({ callId, isError }: ToolResult, { actions, author }: JsonObject): boolean {
    const { requested_tool_confirmations, requested_auth_configs } = asObject(actions);
    const requests = [requested_tool_confirmations, requested_auth_configs].map(asObject);
    if (requests.some((each) => Object.hasOwn(each, callId))) return true;
    return this.#longRunning.delete(callId) && author !== "user" && !isError;
  }

  #decisionParts({ callId, value }: ToolResult): Part[] {
    const answer = asObject(parseJson(value));
    // ADK's web page sends the answer as JSON in a string.
    const { confirmed, payload } =
      typeof answer["response"] === "string" ? asObject(parsed(answer["response"])) : answer;
    const call = this.#confirmations.get(callId);
    const details: Part[] =
      payload === undefined || payload === null ? [] : [{ kind: "data", label: "input", value }];
    // A tool may decide by the payload alone.
    if (confirmed === undefined && details.length > 0)
      return [pause("The run is resumed.", callId, true), ...details];
    if (confirmed !== true && call !== undefined) this.#rejected.add(call);
    return [approvalAnswer(callId, confirmed === true), ...details];
  }
}

export function asInterim({ value }: ToolResult): Part {
  return { kind: "data", label: "interim result", value };
}

function pause(text: string, question: string, isAnswer: boolean): Notice {
  return { kind: "notice", text, pause: { question, isAnswer } };
}
