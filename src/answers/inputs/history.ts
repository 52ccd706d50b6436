/**
 * Finds the earlier messages of a chat that a request lacks. In doubt a message counts as sent.
 *
 * @module
 */

import type { PlacedMessage } from "../../readers/conversation.ts";
import { notRead, notRecorded } from "../../readers/formats/otel/turns/wording.ts";
import type { Message } from "../../readers/message.ts";
import { allLettersOf, lettersOf, quotedLength, spokenLettersOf } from "./request-text.ts";
import type { Request } from "./request.ts";

export interface History {
  /** The number of questions and answers. */
  readonly count: number;
  readonly unsent: readonly PlacedMessage[];
  readonly areFirst: boolean;
  readonly unknown?: string | undefined;
}

/** A shorter text occurs in instructions by chance. */
const distinctLengthMin = 12;
/** Characters that are compared in the search for quoted messages. */
const comparedMax = 200_000_000;
const placeholders = [notRecorded, notRead].map((text) => lettersOf(text));

/** `earlier` has the messages of the same speakers before the answer, in order. */
export function historyOf(earlier: readonly PlacedMessage[], request: Request): History {
  const talk = earlier.filter(isTalk);
  const unknown = (reason: string): History => ({
    count: talk.length,
    unsent: [],
    areFirst: false,
    unknown: reason,
  });
  // A chat's first question leaves no doubt.
  if (talk.length < 2) return { count: talk.length, unsent: [], areFirst: false };
  if (request.unknownHistory !== undefined) return unknown(request.unknownHistory);
  const spoken = earlier.filter((message) => wordingsOf(message).length > 0);
  // A reader keeps equal messages as one object.
  const sent = request.messages.map((message) => ({ ...message }));
  const copies = exactCopies(spoken, sent);
  const copied = new Set(talk.map((message) => copies.get(message)));
  const rest = sent.filter((message) => !copied.has(message));
  const ofMessages = rest.map(allLettersOf).join(" ");
  const ofInstructions = lettersOf(request.instructions);
  const open = talk.filter((message) => !copies.has(message));
  if (open.length * (ofMessages.length + ofInstructions.length) > comparedMax)
    return unknown("the chat is too long to be compared with the request");
  const isQuoted = (wording: string): boolean => {
    const start = wording.slice(0, quotedLength);
    return (
      ofMessages.includes(start) || (start.length >= distinctLengthMin && ofInstructions.includes(start))
    );
  };
  const lacking = new Set(
    open.filter((message) => wordingsOf(message).length > 0 && !wordingsOf(message).some(isQuoted)),
  );
  lacking.delete(talk.findLast(({ role }) => role === "user") as PlacedMessage);
  acceptAlternatives(talk, lacking);
  acceptReworded(talk, lacking, sent, copies);
  const unsent = withCalls(talk, lacking, sent, ofMessages);
  return {
    count: talk.length,
    unsent,
    areFirst: unsent.length > 0 && unsent.every((message, at) => message === talk[at]),
  };
}

function isTalk({ role, fromHistory, parts }: Message): boolean {
  const isSaid = parts.some(({ kind }) => kind === "text" || kind === "call" || kind === "file");
  return (role === "user" || role === "assistant") && fromHistory !== "example" && isSaid;
}

/** A message may be sent as it is stored, as it is traced, or as it was before it was rewritten. */
function wordingsOf(message: PlacedMessage): string[] {
  const forms = [message, ...(message.tracedCopies ?? []), ...(message.earlier ?? [])];
  return forms.map(spokenLettersOf).filter((letters) => letters !== "" && !placeholders.includes(letters));
}

/** Of equal messages, those with the same successor are the sent ones, and then the last, because a history loses its oldest. */
function exactCopies(spoken: readonly PlacedMessage[], sent: readonly Message[]): Map<Message, Message> {
  const talk = spoken.filter(isTalk);
  const wordings = sent
    .map((message) => ({ message, letters: spokenLettersOf(message) }))
    .filter(({ letters }) => letters !== "");
  const copies = new Map<Message, Message>();
  const taken = new Set<Message>();
  const take = (message: Message, lists: readonly (typeof wordings | undefined)[]): void => {
    for (const list of lists)
      for (let copy; !copies.has(message) && (copy = list?.pop()?.message); taken.add(copy))
        if (!taken.has(copy)) copies.set(message, copy);
  };
  const byPair = Map.groupBy(wordings, ({ letters }, at) => `${letters} ${wordings[at + 1]?.letters}`);
  for (const [at, message] of [...talk.entries()].toReversed()) {
    const next = talk[at + 1];
    take(message, [byPair.get(`${spokenLettersOf(message)} ${next && spokenLettersOf(next)}`)]);
  }
  const byWording = Map.groupBy(wordings, ({ letters }) => letters);
  // An application's prompt may repeat the words of a question.
  for (const message of [...spoken.filter((each) => !isTalk(each)), ...talk].toReversed())
    take(
      message,
      wordingsOf(message).map((wording) => byWording.get(wording)),
    );
  return copies;
}

/** Of answers in a row, such as a model's and the application's form of it, a history keeps one. */
function acceptAlternatives(talk: readonly PlacedMessage[], lacking: Set<Message>): void {
  let row: PlacedMessage[] = [];
  for (const message of [...talk, undefined]) {
    if (message?.role === "assistant" && !hasCalls(message)) row.push(message);
    else {
      if (row.some((each) => !lacking.has(each))) for (const each of row) lacking.delete(each);
      row = [];
    }
  }
}

/** A message counts as sent if the request has other words of the same speaker in its place. */
function acceptReworded(
  talk: readonly PlacedMessage[],
  lacking: Set<Message>,
  sent: readonly Message[],
  copies: ReadonlyMap<Message, Message>,
): void {
  const spoken = sent.filter(
    (each) => ["user", "assistant"].includes(each.role) && spokenLettersOf(each) !== "",
  );
  const positions = new Map(spoken.map((message, at) => [message, at]));
  // A prompt is the application's wording of a question.
  const taken = new Set([...copies].filter(([{ role }]) => role !== "prompt").map(([, copy]) => copy));
  let next = spoken.length - 1;
  for (const message of talk.toReversed()) {
    const copy = copies.get(message);
    const candidate = spoken[next];
    if (copy !== undefined) next = (positions.get(copy) ?? next + 1) - 1;
    else if (wordingsOf(message).length === 0) continue;
    else if (candidate?.role === message.role && !taken.has(candidate)) {
      lacking.delete(message);
      next -= 1;
    } else if (lacking.has(message) && !hasCalls(message)) next = -1;
  }
}

/** Records show calls in many ways, also as text, so a call is lacking only together with the question of its turn. */
function withCalls(
  talk: readonly PlacedMessage[],
  lacking: ReadonlySet<Message>,
  sent: readonly Message[],
  sentLetters: string,
): PlacedMessage[] {
  const parts = sent.flatMap((message) => message.parts);
  const ids = new Set(
    parts.map((part) => (part.kind === "call" ? part.id : part.kind === "result" ? part.callId : "")),
  );
  const hasSentCall = (message: Message): boolean =>
    message.parts.some(
      (part) =>
        part.kind === "call" &&
        part.id !== "" &&
        (ids.has(part.id) || sentLetters.includes(lettersOf(part.id))),
    );
  let lacksQuestion = false;
  return talk.filter((message) => {
    if (message.role === "user") return (lacksQuestion = lacking.has(message));
    if (!hasCalls(message)) return lacking.has(message);
    return (
      lacksQuestion && !hasSentCall(message) && (lacking.has(message) || wordingsOf(message).length === 0)
    );
  });
}

function hasCalls({ parts }: Message): boolean {
  return parts.some(({ kind }) => kind === "call");
}
