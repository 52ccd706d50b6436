/**
 * A request in the form of OpenAI's Chat Completions. What is recorded in that form stays as it is, and the rest is converted.
 *
 * @module
 */

import { asList, asObject, isJsonObject, type JsonObject } from "../../core/json-values.ts";
import { asWritten } from "../../core/written-numbers.ts";
import { namesCredential } from "../evidence/field-names.ts";
import { chatMessagesFrom, isChatMessage } from "./chat-messages.ts";
import { isParameter } from "./parameters.ts";
import type { Recorded, Request } from "./request.ts";

export interface ChatForm {
  /** The JSON of a `ChatRequest`. */
  readonly json: string;
  /** What the record has, and the form lacks. */
  readonly caveats: readonly string[];
}

const chatParameters: ReadonlySet<string> = new Set(
  `audio frequency_penalty function_call functions logit_bias logprobs max_completion_tokens max_tokens metadata modalities n
  parallel_tool_calls prediction presence_penalty prompt_cache_key prompt_cache_options prompt_cache_retention reasoning_effort
  response_format safety_identifier seed service_tier stop store stream stream_options temperature tool_choice top_logprobs top_p user
  verbosity web_search_options`.split(/\s+/),
);
/** The members of a body that are read as its model, messages and tools, and those of a response or of the transport. */
const otherMember =
  /^(?:model(?:Id|_name)?|messages|input|contents|system|instructions|systemInstruction|tools|toolConfig|id|object|created(?:_at)?|choices|output|status|usage|system_fingerprint|timeout|_\w+|\w*headers)$/;

/** Tells if it is the body of a request to Chat Completions. Anthropic's differs by its member `system`, or by its blocks. */
export function isChatBody({ model, messages, system }: JsonObject): boolean {
  const items = asList(messages);
  return typeof model === "string" && system === undefined && items.length > 0 && items.every(isChatMessage);
}

export function chatFormOf(
  request: Request,
  recorded: Recorded,
  model: string,
  areToolsKnown: boolean,
): ChatForm {
  const { body } = recorded;
  const lost = new Set<string>();
  const isChat = isChatBody(body);
  const messages = isChat ? body["messages"] : chatMessagesFrom(recorded.messages, recorded.lists, lost);
  const offered = body["functions"] === undefined ? request.tools : [];
  for (const tool of offered) if (tool.lost !== undefined) lost.add(tool.lost);
  const tools = offered.flatMap(({ chatForm }) => chatForm ?? []);
  const [parameters, caveats] = parametersOf(request, body, isChat);
  const members = [
    `"model":${JSON.stringify(model)}`,
    `"messages":${JSON.stringify(messages)}`,
    ...(areToolsKnown ? [`"tools":[${tools.join(",")}]`] : []),
    `"parameters":{${Array.from(parameters, ([name, json]) => `${JSON.stringify(name)}:${json}`).join(",")}}`,
  ];
  return {
    json: `{${members.join(",")}}`,
    caveats: [...named("Chat Completions has no place for", lost), ...caveats],
  };
}

/** Only known names count, because a record may have keys under any name. */
function parametersOf(
  request: Request,
  body: JsonObject,
  isChat: boolean,
): [ReadonlyMap<string, string>, string[]] {
  const parameters = new Map(request.parameters);
  const leftOut: string[] = [];
  for (const [name, value] of Object.entries(asWritten(body))) {
    const isSafe = name !== "metadata" || value === null || isPlainMetadata(value);
    // The readers of attributes know which values an instrumentation has written for a missing one.
    if (chatParameters.has(name) && isSafe && (isChat || (!isParameter(name) && value !== null)))
      parameters.set(name, JSON.stringify(value));
    else if (value !== null && !isParameter(name) && !otherMember.test(name) && !namesCredential(name))
      leftOut.push(name);
  }
  const foreign = parameters.keys().filter((name) => !chatParameters.has(name) && !(isChat && name in body));
  const choice = parameters.get("tool_choice") ?? '""';
  const hasForeignChoice = !isChat && !/^"|"(?:function|custom|allowed_tools)":/.test(choice);
  return [
    parameters,
    [
      ...named("these parameters are not in the form of Chat Completions:", [
        ...foreign,
        ...(hasForeignChoice ? ["tool_choice"] : []),
      ]),
      ...named("these members of the request are unknown, and are left out:", leftOut),
    ],
  ];
}

/** A gateway has the caller's key and headers under the same name. */
function isPlainMetadata(value: unknown): boolean {
  const members = Object.entries(asObject(value));
  return (
    isJsonObject(value) && members.every(([name, each]) => typeof each === "string" && !hasCredential(name))
  );
}

/** Also before further words, as in `api_key_value`. */
function hasCredential(name: string): boolean {
  return name.matchAll(/[_.-]|(?=[A-Z])|$/g).some(({ index }) => namesCredential(name.slice(0, index)));
}

function named(words: string, names: Iterable<string>): string[] {
  const all = [...names];
  return all.length === 0
    ? []
    : [
        `${words} ${all
          .slice(0, 20)
          .map((name) => name.slice(0, 80))
          .join(", ")}${all.length > 20 ? " and more" : ""}`,
      ];
}
