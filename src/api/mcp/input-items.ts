/**
 * What a model was given, as the tool `conversation` shows it: a short head, and items that are paged like those of a chat.
 *
 * @module
 */

import type { Transcript, TranscriptPart } from "../../client/conversations.ts";
import type { MessagePlace } from "../../client/feedback.ts";
import { changeLinesOf, costLineOf, headlineOf, messagesLineOf } from "../../client/input-lines.ts";
import type { ModelInput } from "../../client/inputs.ts";
import { finishLabel } from "../../core/finish-text.ts";
import { shortened } from "../../core/json-view.ts";
import type { Item } from "./conversation-items.ts";
import { checkRef, firstRefs, refField, refOf } from "./refs.ts";
import { shown } from "./shown-fields.ts";

type Place = { readonly context: string; readonly sequence: bigint } | undefined;

/** For each list in the head. */
const listBytes = 1500;
const signs: Readonly<Record<string, string>> = { added: "+", removed: "-" };

/** Takes a ref, which `#INDEX` may follow. Throws PARAMETER_INVALID. */
export function answerPlaceOf(given: string): MessagePlace {
  const [, ref = given, index] = /^(.+)#(\d{1,6})$/s.exec(given) ?? [];
  const { contextId, sequence } = checkRef("input", ref);
  return { context: contextId, sequence, index: index === undefined ? undefined : Number(index) };
}

/** Names the answers of a chat that are worth a look at their input, the last first. */
export function badAnswersField({ messages, failed: hasFailed }: Transcript): object {
  const answers = messages.filter(({ role }) => role === "assistant");
  // A ref alone names the last answer of its entry.
  const lastIndexes = new Map(
    answers.map(({ context, sequence, index }) => [refOf(context, sequence), index]),
  );
  const refs = answers
    .filter(
      ({ finish, parts, feedback }) =>
        finishLabel(finish) !== undefined ||
        // A coding agent's routine errors of tools fail no chat.
        parts.some(({ kind, failed }) => failed && (kind === "notice" || hasFailed)) ||
        feedback.some(({ thumb }) => thumb === "down"),
    )
    .map(({ context, sequence, index }) => {
      const ref = refOf(context, sequence);
      return lastIndexes.get(ref) === index ? ref : `${ref}#${index}`;
    });
  const named = firstRefs(refs.reverse(), listBytes);
  return named.length === 0
    ? {}
    : { bad_answers: named, hint: "Give one as input to see what the model was given." };
}

export function inputHeadOf(input: ModelInput): object {
  const { conversationId, answer, record, missing, changes, tools, toolsKnown, labels, caveats } = input;
  const parameters = input.parameters.map(({ name, value }) => `${name} ${value}`);
  const listed = (texts: readonly string[]): string[] => firstRefs(texts.map(shortened), listBytes);
  return {
    ...shown({
      id: conversationId,
      answer: refAt(answer),
      record: refAt(record),
      call: headlineOf(input),
      finish: answer?.finish ?? "",
      parameters: listed(parameters),
      labels: listed(labels),
      messages: missing === undefined ? messagesLineOf(input) : "",
      tools: toolsKnown ? tools.length : "not recorded",
      cost: costLineOf(input),
      previousCall: refAt(changes?.previous),
      changed: listed(changeLinesOf(input)),
      caveats: listed(caveats),
    }),
    ...(missing && { request_not_stored: missing.cause, ...shown({ remedy: missing.remedy }) }),
  };
}

/** The likely causes come first. */
export function inputItemsOf(input: ModelInput): Item[] {
  const { changes, history, instructions, messages, documents, tools, answer } = input;
  const difference = (changes?.instructions ?? []).filter(({ kind }) => kind !== "same");
  const ofTexts = [
    item(
      { kind: "instructions_difference" },
      difference.map(({ kind, text }) => `${signs[kind]} ${text}`).join("\n"),
    ),
    item({ kind: "instructions" }, instructions),
  ];
  return [
    ...ofTexts.filter(({ text }) => text !== ""),
    ...(history?.unsent ?? []).map(({ message, role, excerpt }) =>
      item({ ref: refAt(message), kind: "not_sent", role }, excerpt),
    ),
    ...messages.flatMap(({ role, parts }) => parts.map((part) => partItem(role, part))),
    ...documents.map(({ name, score, inRequest, text }) =>
      item({ kind: "document", name, score, notInRequest: !inRequest && input.missing === undefined }, text),
    ),
    ...tools.map(({ name, description, schema }) =>
      item({ kind: "tool", name }, `${description}\n${schema}`.trim()),
    ),
    ...(answer?.parts ?? []).map((part) => partItem("answer", part)),
  ].map((each, position) => ({ ...each, position, layer: "talk" }));
}

function partItem(role: string, { kind, name, failed, text }: TranscriptPart): Pick<Item, "fields" | "text"> {
  return item({ role, kind, name, failed }, kind === "file" ? shortened(text) : text);
}

function item(fields: object, text: string): Pick<Item, "fields" | "text"> {
  return { fields: shown(fields), text };
}

function refAt(place: Place): string {
  return (place && refField(place.context, place.sequence).ref) ?? "";
}
