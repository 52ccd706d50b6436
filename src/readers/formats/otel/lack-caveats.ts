/**
 * The notices of what a traced conversation lacks. Each names a cause or a remedy only as far as the spans prove it.
 *
 * @module
 */

import type { Caveat } from "../../caveat.ts";
import { lackingTextNotices } from "./coding-agents/caveats.ts";
import { redactedFile, referencedFile } from "./span-caveats.ts";

const namesSetting = '"converge-ledger senders" names the setting';
const unshownTextStart = "text that arrived in ";
const unusedTokensStart = "tokens that arrived in ";

/** Where something is that a reading does not use. */
export interface Places {
  readonly text: string;
  /** True if one is an attribute of unknown name, for which an operator can tell the meaning. */
  readonly canBeNamed: boolean;
}

export const noText: Caveat = {
  kind: "missing",
  text: `model calls came without their messages: ${namesSetting} that records them`,
  affectsSums: false,
  lack: { fact: "text", hasSetting: true },
};

export const noQuestion: Caveat = {
  kind: "missing",
  text: "the input of a model's call is not recorded",
  affectsSums: false,
  lack: { fact: "text" },
};

export const noAnswer: Caveat = {
  kind: "missing",
  text: "the span of a model's call has no answer",
  affectsSums: false,
  lack: { fact: "text" },
};

export const noResult: Caveat = {
  kind: "missing",
  text: "the span of a tool has no result",
  affectsSums: false,
  lack: { fact: "text" },
};

export const noToolCall: Caveat = {
  kind: "missing",
  text: "a tool's result is recorded without its call, so the tool has no name: trace the tools too",
  affectsSums: true,
};

export const noTokens: Caveat = {
  kind: "missing",
  text: "the tokens of a model's call are not recorded",
  affectsSums: true,
  lack: { fact: "tokens", hasSetting: true },
};

export const streamWithoutUsage: Caveat = {
  kind: "missing",
  text: 'a stream was not asked for its usage, so its tokens are not recorded: pass stream_options={"include_usage":true}',
  affectsSums: true,
  lack: { fact: "tokens" },
};

export const guessedTokens: Caveat = {
  kind: "unknown",
  text: "the tokens of a model's call have no known names, so they are guessed: record gen_ai.usage.* on the span of each call",
  affectsSums: true,
};

export const estimatedTokens: Caveat = {
  kind: "unknown",
  text: "if a call was streamed, its tokens are an estimate of OpenLLMetry, and too low: trace OpenAI's SDK with another instrumentation",
  affectsSums: true,
};

export const bareCall: Caveat = {
  kind: "unknown",
  text: "a span of a model's call has no contents beside one that has, so one call may count twice: record gen_ai.response.id on both",
  affectsSums: true,
};

export const noConversationId: Caveat = {
  kind: "missing",
  text: `no span names a conversation, so this trace is listed apart from the earlier turns in its history: ${namesSetting}`,
  affectsSums: false,
  lack: { fact: "conversation-id", hasSetting: true },
};

export const untracedModel: Caveat = {
  kind: "missing",
  text: "no call of a model is traced: trace the model's SDK too",
  affectsSums: true,
};

export const uncountedCall: Caveat = {
  kind: "missing",
  text: "a call of a model for speech, embeddings or the like has no tokens, so the cost leaves it out",
  affectsSums: true,
  lack: { fact: "tokens" },
};

/** These say that something is not recorded. */
export const absentTexts: readonly Caveat[] = [noText, noQuestion, noAnswer, noResult];
export const absentTokens: readonly Caveat[] = [noTokens, streamWithoutUsage, untracedModel];

/** The text may fill a gap, or be beside a reading that seems whole. */
export function unshownText(places: Places, fillsGap: boolean): Caveat {
  const remedy = remedyFor(places, "gen_ai.input.messages and gen_ai.output.messages");
  return {
    kind: "unknown",
    text: `${unshownTextStart}${places.text} is not shown: ${remedy}`,
    affectsSums: false,
    ...(fillsGap && { lack: { fact: "text" } }),
  };
}

export function unusedTokens(places: Places): Caveat {
  const remedy = remedyFor(places, "gen_ai.usage.* on the span of each call");
  return {
    kind: "unknown",
    text: `${unusedTokensStart}${places.text} are not in the sums: ${remedy}`,
    affectsSums: true,
    lack: { fact: "tokens" },
  };
}

export function unusedCost(places: Places): Caveat {
  return {
    kind: "unknown",
    text: `a cost that arrived in ${places.text} is not in the sums: record gen_ai.usage.cost on the span of each call`,
    affectsSums: true,
  };
}

function remedyFor({ canBeNamed }: Places, usualNames: string): string {
  return canBeNamed ? '"converge-ledger senders" shows how to name attributes' : `record ${usualNames}`;
}

/** True for the text of a notice that does not hold for a chat which is stored too. */
export function isSuppliedByStore(text: string, storesTokens: boolean): boolean {
  const isOneOf = (...caveats: Caveat[]): boolean => caveats.some((caveat) => caveat.text === text);
  if (isOneOf(noTokens, streamWithoutUsage, guessedTokens) || text.startsWith(unusedTokensStart))
    return storesTokens;
  return (
    isOneOf(...absentTexts, noConversationId, redactedFile, referencedFile) ||
    lackingTextNotices.includes(text) ||
    text.startsWith(unshownTextStart)
  );
}
