/**
 * What a conversation lacks, by the same rules for all formats.
 *
 * @module
 */

import { tracePrefixOf } from "../../core/trace-contexts.ts";
import type { Caveat } from "../../readers/caveat.ts";
import type { Conversation } from "../../readers/conversation.ts";
import { notRecorded } from "../../readers/formats/otel/turns/wording.ts";
import type { Fact, Lack, Remedies } from "../../readers/formats/sender-guide.ts";
import type { Message } from "../../readers/message.ts";
import { tellsStop } from "../../readers/stops.ts";

export const withheld: Lack = {
  kind: "access",
  cause: "you may not read its traces or subagents",
  remedy: "use a token that may read all below the sender's prefix",
};

export const noMessages: Lack = {
  kind: "messages",
  cause: "its sessions have no messages yet, or only instructions",
  remedy: "a session is listed once the application has stored a message in it",
};

export const onlySharedData: Lack = {
  kind: "messages",
  cause: "these contexts hold state or memory that conversations share",
  remedy:
    "conversations come from the framework's checkpointer or session service (see docs/guide/adapters.md)",
};

const undecodable: Lack = {
  kind: "format",
  cause: "some entries cannot be decoded",
  remedy: "store them with the adapter's default serializer; the command get prints them as they are",
};

const causes: Readonly<Record<Fact, string>> = {
  text: "model calls came without their messages",
  user: "no user is named, so a list or an erasure by user does not find them",
  "conversation-id": "no span names a conversation, so each trace is listed as one",
  tokens: "no answer has the model's usage, so sums of tokens are 0",
  model: "calls have tokens but name no model, so they have no price",
};

/** `isCut` is true if only the beginning was read. */
export function lacksOf(conversation: Conversation, remedies: Remedies, isCut: boolean): Lack[] {
  const { members, caveats } = conversation;
  const isWithheld = members.some((member) => member.isWithheld);
  // The spans prove that no setting for recording would help.
  const explained = new Set(
    caveats.flatMap(({ lack }) => (lack === undefined || lack.hasSetting ? [] : lack.fact)),
  );
  const named = caveats.flatMap(({ lack }) => (lack?.hasSetting && lack.fact === "text" ? lack.fact : []));
  const facts = new Set([...named, ...lackingFacts(conversation, isCut || isWithheld)]).difference(explained);
  const lacks = [...facts].flatMap((kind): Lack[] => {
    const remedy = remedies[kind];
    return remedy === undefined ? [] : [{ kind, cause: causes[kind], remedy }];
  });
  if (isWithheld) lacks.push(withheld);
  if (caveats.length === 0 && members.some(({ unreadable }) => unreadable.length > 0))
    lacks.push(undecodable);
  return [
    ...lacks,
    ...caveats.filter(({ lack }) => !(lack?.hasSetting && facts.has(lack.fact))).map(lackOfCaveat),
  ];
}

function lackingFacts({ id, source, users, messages, caveats }: Conversation, isPartial: boolean): Fact[] {
  const facts: Fact[] = [];
  // What the ledger does not understand may well have been sent.
  const isUnderstood = caveats.every(({ kind }) => kind !== "unknown" && kind !== "encrypted");
  const answers = messages.filter(isAnswer);
  if (isUnderstood && messages.some(lacksText)) facts.push("text");
  if (answers.some(lacksModel)) facts.push("model");
  if (isPartial) return facts;
  const isEncrypted = caveats.some(({ kind }) => kind === "encrypted");
  if (users.length === 0 && (messages.length > 0 || isEncrypted)) facts.push("user");
  if (source === "otel" && tracePrefixOf(id) !== undefined) facts.push("conversation-id");
  if (isUnderstood && answers.length > 0 && !messages.some(hasTokens)) facts.push("tokens");
  return facts;
}

/** A failed or stopped call has no usage, and neither has an answer that only a history tells. */
function isAnswer(message: Message): boolean {
  const { role, parts, fromHistory } = message;
  return (
    role === "assistant" &&
    fromHistory === undefined &&
    !tellsStop(message) &&
    !parts.some((part) => part.kind === "notice" && part.isError === true)
  );
}

function hasTokens({ tokens }: Message): boolean {
  return tokens !== undefined && tokens.input + tokens.output > 0;
}

function lacksModel(message: Message): boolean {
  return hasTokens(message) && message.model === undefined && message.cost === undefined;
}

function lacksText({ parts }: Message): boolean {
  return parts.some((part) => "text" in part && part.text === notRecorded);
}

function lackOfCaveat({ kind, text, lack }: Caveat): Lack {
  const [cause = "", ...remedy] = text.split(": ");
  return { kind: lack?.fact ?? (kind === "unknown" ? "format" : kind), cause, remedy: remedy.join(": ") };
}
