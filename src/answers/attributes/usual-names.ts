/**
 * The words that teams use in the names of their own attributes, and the forms of some values. Those for counts and ids are the
 * readers' vocabulary.
 *
 * @module
 */

import type { NamedFact } from "../../core/attribute-names.ts";
import { type Count, idEndings } from "../../readers/formats/vocabulary.ts";

export const counts = {
  cachedTokens: "cached",
  cacheWriteTokens: "cacheWritten",
  reasoningTokens: "reasoning",
  inputTokens: "input",
  outputTokens: "output",
} as const satisfies Partial<Record<NamedFact, Count>>;
export type CountFact = keyof typeof counts;

/** By fact: the endings of `Attribute.words`, the likeliest first. */
export const endings: Readonly<Record<Exclude<NamedFact, CountFact>, readonly RegExp[]>> = {
  user: idEndings.user,
  conversation: idEndings.conversation,
  model: [/ (?:model|engine|deployment|llm)(?: (?:name|id|used))?$/],
  tokens: [/ (?:usage|tokens)$/],
  cost: [/ (?:cost|price) (?:in )?usd$| usd(?: cost)?$/],
  tool: [/ (?:tool|function|fn|action)(?: name)?$/],
  toolArguments: [/ (?:arguments|args|parameters|params|input)(?: json)?$/],
  toolResult: [/ (?:result|output|response|return|returned)(?: (?:json|value))?$/],
  prompt: [/(?<! system) (?:prompt|messages|history|request|input)(?: (?:text|body|json))?$/],
  completion: [/ (?:completion|response|output)(?: (?:text|body|json|message))?$/],
  question: [
    / (?:question|utterance|ask|asked|(?:user|customer|incoming|inbound) (?:message|msg|input|text|query|said|says))(?: (?:text|body|content))?$/,
    /(?<! (?:system|assistant|bot|agent|reply|answer|response|output|error|status|out|outgoing|outbound)) (?:query|input|message|msg|prompt|request|text|in|q)(?: (?:text|body|content))?$/,
  ],
  answer: [
    / (?:answer|reply|(?:assistant|bot|agent|outgoing|outbound) (?:message|msg|text|said|says))(?: (?:text|body|content|message))?$/,
    / (?:response|output|completion|result|out|a)(?: (?:text|body|content|message))?$/,
  ],
};

export const modelName: RegExp =
  /^(?:[\w.-]+[/:.])?(?:gpt-|o\d\b|claude-|gemini-|llama|mistral-|deepseek-|qwen|command-|grok-)/i;
/** Such an id may well be unique only for one customer. */
export const counter: RegExp = /^\D{0,12}\d{1,6}$/;
