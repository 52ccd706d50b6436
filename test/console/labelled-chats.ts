/**
 * Traced chats of one turn, with labels.
 *
 * @module
 */

import type { JsonObject } from "../../src/core/json-values.ts";
import { send, spanIdOf } from "./recorded-traces.ts";

export interface LabelledChat {
  /** Its question, and the end of its id. */
  readonly name: string;
  /** In UTC, such as 2026-03-02T09:00. */
  readonly time: string;
  readonly release?: string;
  readonly environment?: string;
  readonly service?: string;
  readonly user?: string;
  readonly tags?: readonly string[];
  readonly metadata?: JsonObject;
  readonly finish?: string;
  readonly answerMs?: number;
  /** Of its call of the tool get_order. */
  readonly error?: string;
}

let traces = 0;

export async function sendChats(url: string, chats: readonly LabelledChat[]): Promise<void> {
  for (const alike of Map.groupBy(chats, (chat) => JSON.stringify(resourceOf(chat))).values())
    await send(url, alike.flatMap(spansOf));
}

function resourceOf({ service = "shop", environment = "production", release }: LabelledChat): JsonObject {
  const version = release === undefined ? {} : { "service.version": release };
  return { attributes: { "service.name": service, "deployment.environment.name": environment, ...version } };
}

function spansOf(chat: LabelledChat): JsonObject[] {
  const {
    name,
    time,
    user = "C-1",
    tags = [],
    metadata = {},
    finish = "stop",
    answerMs = 1000,
    error,
  } = chat;
  const traceId = spanIdOf((traces += 1)).repeat(2);
  const at = (ms: number): string => `${Date.parse(`${time}Z`) + ms}000000`;
  const said = (role: string, content: string): string =>
    JSON.stringify([{ role, parts: [{ type: "text", content }] }]);
  const span = (number: number, attributes: JsonObject): JsonObject => ({
    traceId,
    spanId: spanIdOf(2 * traces + number),
    name: "call",
    startTimeUnixNano: at(number * answerMs),
    endTimeUnixNano: at(answerMs + number),
    resource: resourceOf(chat),
    attributes: { ...attributes, "gen_ai.conversation.id": name, "user.id": user },
  });
  const answer = span(0, {
    "gen_ai.operation.name": "chat",
    "gen_ai.request.model": "gpt-4o",
    "gen_ai.input.messages": said("user", name),
    "gen_ai.output.messages": said("assistant", `Answer to ${name}`),
    "gen_ai.response.finish_reasons": [finish],
    "gen_ai.usage.input_tokens": 4000,
    "gen_ai.usage.output_tokens": 1000,
    "tag.tags": [...tags],
    metadata: JSON.stringify(metadata),
  });
  if (error === undefined) return [answer];
  const tool = span(1, { "gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "get_order" });
  return [answer, { ...tool, status: { code: 2, message: error } }];
}
