/**
 * The words that teams use in the names of their own attributes, and the forms of some values.
 *
 * @module
 */

import type { NamedFact } from "../../core/attribute-names.ts";

const idWords = "(?: (?:id|uid|uuid|key|ref|number|no|nr|num|name|email|login|handle|slug))?$";
const endingIn = (...subjects: string[]): RegExp[] =>
  subjects.map((each) => new RegExp(` (?:${each})${idWords}`));
const tokens = "(?:tokens?|tok|toks|token count)";
const countOf = (side: string): RegExp[] => [
  new RegExp(` (?:${side}) ${tokens}(?: (?:count|used))?$| (?:${tokens}|usage)(?: used)? (?:${side})$`),
];

/** By fact: the endings of `Attribute.words`, the likeliest first. */
export const endings: Readonly<Record<NamedFact, readonly RegExp[]>> = {
  user: endingIn(
    "end ?user|user(?:id|name)?|(?:asked|sent|created|requested|opened|written) by|author|requester",
    "customer(?:id)?|cust|member|person|visitor|caller|shopper|guest|patient|student|employee",
    "account|acct|client|uid|email",
  ),
  conversation: endingIn(
    "conversation(?:id)?|conv|convo|dialog(?:ue)?",
    "thread|chat",
    "session(?:id)?|sess",
    "ticket|case|room|visit",
  ),
  model: [/ (?:model|engine|deployment|llm)(?: (?:name|id|used))?$/],
  cachedTokens: countOf("cached|cached input|cache read|cache read input|cache hit"),
  cacheWriteTokens: countOf("cache write|cache creation|cache creation input"),
  reasoningTokens: countOf("reasoning|thinking"),
  inputTokens: countOf("prompt|input|in|sent|request"),
  outputTokens: countOf("completion|output|out|received|generated|response|reply|answer"),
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

export const tenantEndings: readonly RegExp[] = endingIn(
  "tenant|project|workspace|organi[sz]ation|org|company|shop|store|customer|account",
);
export const modelName: RegExp =
  /^(?:[\w.-]+[/:.])?(?:gpt-|o\d\b|claude-|gemini-|llama|mistral-|deepseek-|qwen|command-|grok-)/i;
/** Such an id may well be unique only for one customer. */
export const counter: RegExp = /^\D{0,12}\d{1,6}$/;
