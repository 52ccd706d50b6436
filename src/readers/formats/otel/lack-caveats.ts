/**
 * The notices of what a traced conversation lacks. Each names a cause or a remedy only as far as the spans prove it.
 *
 * @module
 */

import type { Caveat } from "../../caveat.ts";
import { lackingTextNotices } from "./coding-agents/caveats.ts";
import { redactedFile } from "./span-caveats.ts";

const namesSetting = '"converge-ledger senders" names the setting';
const proposesNames = '"converge-ledger senders" shows how to name them';

export const noText: Caveat = {
  kind: "missing",
  text: `model calls came without their messages: ${namesSetting} that records them`,
  affectsSums: false,
  lack: { fact: "text", hasSetting: true },
};

export const unreadText: Caveat = {
  kind: "unknown",
  text: `model calls have no messages in known attributes, but text in others: ${proposesNames}`,
  affectsSums: false,
  lack: { fact: "text" },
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

export const noTokens: Caveat = {
  kind: "missing",
  text: "the tokens of a model's call are not recorded",
  affectsSums: true,
  lack: { fact: "tokens", hasSetting: true },
};

export const unreadTokens: Caveat = {
  kind: "unknown",
  text: `a model's call has its tokens only in unknown attributes: ${proposesNames}`,
  affectsSums: true,
  lack: { fact: "tokens" },
};

export const streamWithoutUsage: Caveat = {
  kind: "missing",
  text: 'a stream was not asked for its usage, so its tokens are not recorded: pass stream_options={"include_usage":true}',
  affectsSums: true,
  lack: { fact: "tokens" },
};

export const noConversationId: Caveat = {
  kind: "missing",
  text: `no span names a conversation, so this trace is listed apart from the earlier turns in its history: ${namesSetting}`,
  affectsSums: false,
  lack: { fact: "conversation-id", hasSetting: true },
};

/** Returns the texts of the notices that do not hold for a chat which is stored too. */
export function suppliedByStore(storesTokens: boolean): string[] {
  const ofTokens = storesTokens ? [noTokens, unreadTokens, streamWithoutUsage] : [];
  const supplied = [noText, unreadText, noQuestion, noAnswer, noResult, noConversationId, ...ofTokens];
  return [...supplied.map(({ text }) => text), redactedFile.text, ...lackingTextNotices];
}
