/**
 * The service that has run a model, from the names and addresses that sources report.
 *
 * @module
 */

export interface ProviderHints {
  readonly name?: unknown;
  /** The URL or the `host:port` that was called. */
  readonly address?: unknown;
  readonly model?: string | undefined;
  /** The name of the program that has made the call, which some report as the provider. */
  readonly caller?: unknown;
}

/** Frameworks and proxies report their own names. The clients of OpenAI and Anthropic do so for every compatible service. */
const silentNames = new Set(
  `openai anthropic litellm gateway models langchain langgraph llamaindex strands microsoft autogen crewai agno haystack mastra
  pydantic spring vercel function test unknown`.split(/\s+/),
);
const googleNames = /^(?:gcp|google|gemini|vertex)/;
const serviceHosts =
  /\b(openrouter|azure(?=\.com)|bedrock|groq|together|fireworks|cerebras|deepinfra|novita|baseten|huggingface|ollama)\b/;
/** Some senders report the host that they have called as the provider. */
const addressAsName = /:\d+$|^api\./;
const localPorts: ReadonlyMap<string | undefined, string> = new Map([
  ["11434", "ollama"],
  ["1234", "lmstudio"],
]);
/** Other spellings of the ids of the price list. */
const spellings: readonly (readonly [name: RegExp, id: string])[] = [
  [/^az(?:ure|\.)/, "azure"],
  [/^aws|bedrock/, "aws"],
  [/^x[-_]?ai|^grok$/, "x-ai"],
  [/^together/, "together"],
  [/^fireworks/, "fireworks"],
  [/^ollama/, "ollama"],
];
const nameLengthMax = 64;

/** Returns undefined if the hints tell no more than the model's name does. */
export function providerOf({ name, address, model = "", caller }: ProviderHints): string | undefined {
  const named = typeof name === "string" && addressAsName.test(name) ? serviceAt(name) : name;
  const reported = (typeof address === "string" ? serviceAt(address) : undefined) ?? named;
  if (typeof reported !== "string") return undefined;
  const text = reported.slice(0, nameLengthMax).toLowerCase().replaceAll('"', "");
  const respelled = spellings.find(([pattern]) => pattern.test(text))?.[1];
  if (respelled !== undefined) return respelled;
  // ADK reports Google for every model. Of other makers' models, the list has only Claude at Google.
  if (googleNames.test(text)) return model.startsWith("claude") ? "google" : undefined;
  // The AI SDK appends the kind of API, as in `groq.chat`.
  const [id, firstWord = ""] = /([a-z\d]+)[\w-]*/.exec(text) ?? [];
  const isCaller = reported === caller && !serviceHosts.test(text);
  return isCaller || silentNames.has(firstWord) ? undefined : id;
}

function serviceAt(address: string): string | undefined {
  const [, host = "", port] = /^(?:\w+:\/\/)?([^/:]*)(?::(\d+))?/.exec(address) ?? [];
  return serviceHosts.exec(host)?.[1] ?? localPorts.get(port);
}
