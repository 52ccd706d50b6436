/**
 * The changes of a recording that must not change how it is read.
 *
 * @module
 */

import type { Conversation } from "../../../src/readers/conversation.ts";
import { guessedTokens } from "../../../src/readers/formats/otel/lack-caveats.ts";
import {
  withDatedModel,
  withoutIds,
  withResponseSpelling,
  withSpelling,
  withToolPrefix,
} from "./attributes.ts";
import { withCopiedModel, withEmptyFailures, withGateway } from "./gateways.ts";
import { trimmed, withGreeting } from "./histories.ts";
import type { Contexts } from "./records.ts";

export interface Variation {
  readonly name: string;
  /** It changes at least so many recordings. */
  readonly changesMin: number;
  /** `original` is the reading of `contexts`. Returns these if it finds nothing to change. */
  readonly vary: (contexts: Contexts, original: Conversation) => Contexts;
  /** Set if it deletes messages: those that no other record has are then lost. */
  readonly deletesMessages?: true;
  /** A notice that is true of the changed recording, which it may gain. */
  readonly trueNotice?: string;
}

export const variations: readonly Variation[] = [
  { name: "a greeting first", changesMin: 100, vary: greeted },
  {
    name: "a history trimmed to the last turn",
    changesMin: 90,
    vary: (contexts) => trimmed(contexts, (questions) => questions.at(-2)),
    deletesMessages: true,
  },
  {
    name: "a history trimmed to the last answer",
    changesMin: 100,
    vary: (contexts) => trimmed(contexts, (questions) => (questions.at(-1) ?? 0) - 1),
    deletesMessages: true,
  },
  { name: "a dated model in the answers", changesMin: 90, vary: withDatedModel },
  {
    name: "a prefix on a tool's span",
    changesMin: 70,
    vary: (contexts, { spans = [] }) =>
      withToolPrefix(
        contexts,
        new Map(
          spans.flatMap(({ id, kind, tool }) => (kind === "tool" && tool !== undefined ? [[id, tool]] : [])),
        ),
      ),
  },
  {
    name: "no call ids",
    changesMin: 80,
    vary: (contexts, original) => withoutIds(contexts, callIdsOf(original)),
  },
  { name: "the model's name on every span", changesMin: 90, vary: withCopiedModel },
  { name: "a gateway within each call", changesMin: 100, vary: withGateway },
  { name: "an empty output of a failed call", changesMin: 30, vary: withEmptyFailures },
  { name: "other spellings of the counts within responses", changesMin: 20, vary: withResponseSpelling },
  {
    name: "counts in the words of OpenAI",
    changesMin: 100,
    trueNotice: guessedTokens.text,
    vary: (contexts) =>
      withSpelling(contexts, {
        input: "llm.usage.prompt_tokens",
        output: "llm.usage.completion_tokens",
        cached: "llm.usage.prompt_tokens_details.cached_tokens",
      }),
  },
  {
    name: "counts in the words of Gemini",
    changesMin: 100,
    trueNotice: guessedTokens.text,
    vary: (contexts) =>
      withSpelling(contexts, {
        input: "usageMetadata.promptTokenCount",
        output: "usageMetadata.candidatesTokenCount",
        cached: "usageMetadata.cachedContentTokenCount",
      }),
  },
];

function greeted(contexts: Contexts, { messages }: Conversation): Contexts {
  const question = messages.find(({ role }) => role === "user")?.parts.find((part) => part.kind === "text");
  return question?.kind === "text" ? withGreeting(contexts, question.text) : contexts;
}

function callIdsOf({ messages, spans = [] }: Conversation): Set<string> {
  return new Set([
    ...messages.flatMap(({ parts }) => parts.flatMap((part) => (part.kind === "call" && part.id) || [])),
    ...spans.flatMap(({ kind, callId }) => (kind === "tool" && callId) || []),
  ]);
}
