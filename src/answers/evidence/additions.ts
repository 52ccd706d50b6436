/**
 * Tells whether a later reading only adds facts and notices to an earlier one. A further message is no such addition: the operator
 * may have left it out.
 *
 * @module
 */

import { isCancellation, stopNoticeOf } from "../../readers/formats/response/failure-texts.ts";
import { extractDifferencesOf, resultStatementOf, statementOf, statementsOf } from "./differences.ts";
import {
  endingMarks,
  isStockPhrase,
  type Reading,
  type ReadingMessage,
  type ReadingPart,
} from "./reading.ts";

/** These say how a message is known, or how it has ended. Any other mark changes its part in the conversation. */
const addedMarks: ReadonlySet<string> = new Set(["history", "rewritten", ...endingMarks]);

/**
 * True if all that `listed` says still holds, in its order. `later` may have a user, a model or a time where `listed` has none,
 * and other notices, but no further text, call, result or gap.
 */
export function isExtendedBy(listed: Reading, later: Reading): boolean {
  const partsOf = ({ members }: Reading): string =>
    JSON.stringify(members.map(({ contextId, role }) => [contextId, role]));
  return (
    isKept(listed.user, later.user) &&
    listed.lacksBeginning === later.lacksBeginning &&
    partsOf(listed) === partsOf(later) &&
    contentsCountOf(listed) === contentsCountOf(later) &&
    later.missing.every((contextId) => listed.missing.includes(contextId)) &&
    isSubsequence(withAnswersInParts(withStopsOf(later, listed)), withAnswersInParts(later), isMessageKept)
  );
}

/** For an extract: true if the only differences are further notices in `later`. */
export function isExtractExtendedBy(original: Reading, later: Reading): boolean {
  const listed = withStopsOf(later, original);
  const keys = new Set(statementsOf(listed).map(({ key }) => key));
  const messages = later.messages.map((each) => ({
    ...each,
    parts: each.parts.filter(({ kind }) => kind === "notice"),
  }));
  const further = statementsOf({ ...later, messages }).filter(
    ({ key, isStock }) => !isStock && !keys.has(key),
  );
  return extractDifferencesOf(listed, later).length === further.length;
}

/** Counts the parts that are no notices, the results of calls, and the texts of both that are no stand-ins. */
function contentsCountOf({ messages }: Reading): number {
  return messages
    .flatMap(({ parts }) => parts.filter((part) => part.kind !== "notice" && saysSomething(part)))
    .flatMap(({ kind, text, result }) =>
      kind === "call" && typeof result === "object" ? [text, result.text] : text,
    )
    .reduce((count, text) => count + (isStockPhrase(text) ? 1 : 2), 0);
}

/** Earlier readers call a stop by the user a failure. That it was a stop adds to the error that they quote. */
function withStopsOf(later: Reading, listed: Reading): Reading {
  const keys = new Set(statementsOf(later).map(({ key }) => key));
  const partOf = (message: ReadingMessage, part: ReadingPart): ReadingPart => {
    const error = typeof part.result === "object" ? part.result.text : part.text;
    const text = part.kind === "notice" ? stopNoticeOf(error.replace(/^The run failed: /, "")) : part.text;
    const stopped = { ...part, failed: false, text };
    const { key = "" } = resultStatementOf(stopped) ?? statementOf(message, stopped) ?? {};
    return part.failed && keys.has(key) && (part.kind === "notice" || isCancellation(error)) ? stopped : part;
  };
  const messages = listed.messages.map((each) => ({
    ...each,
    parts: each.parts.map((part) => partOf(each, part)),
  }));
  return { ...listed, messages };
}

/** Gives each part of an answer a message of its own, because later readers may divide the answer into its steps. */
function withAnswersInParts({ messages }: Reading): ReadingMessage[] {
  return messages.flatMap((message) => {
    const said = message.role === "assistant" ? message.parts.filter(saysSomething) : [];
    return said.length === 0 ? message : said.map((part) => ({ ...message, parts: [part] }));
  });
}

/** Readers may take the same message from another entry that repeats it. A stand-in has the time of its span, and not of its copy. */
function isMessageKept(listed: ReadingMessage, later: ReadingMessage): boolean {
  const isAskedFor = isUnaskedCall(listed) && later.role === "assistant";
  return (
    (listed.role === later.role || isAskedFor) &&
    listed.agent === later.agent &&
    isKept(listed.model, later.model) &&
    (isKept(listed.timeS, later.timeS) || isAskedFor || !listed.parts.some(saysSomething)) &&
    listed.marks.every((mark) => later.marks.includes(mark)) &&
    later.marks.every((mark) => listed.marks.includes(mark) || addedMarks.has(mark)) &&
    isSubsequence(listed.parts.filter(saysSomething), later.parts, isPartKept)
  );
}

/** A call that only its tool tells of. Later readers may find the answer that has asked for it, which has a time of its own. */
function isUnaskedCall({ role, parts }: ReadingMessage): boolean {
  return role === "tool" && parts.every(({ kind }) => kind === "call");
}

function isPartKept(listed: ReadingPart, later: ReadingPart): boolean {
  const { kind, name, text, result } = listed;
  if (kind !== later.kind || !isKept(name, later.name) || !isTextKept(text, later.text)) return false;
  if (kind === "call" && result === undefined) return true;
  const hasSameResult =
    typeof result !== "object" ||
    (typeof later.result === "object" && isTextKept(result.text, later.result.text));
  return (
    hasSameResult &&
    listed.failed === later.failed &&
    (listed.rejected ?? false) === (later.rejected ?? false)
  );
}

function saysSomething({ kind, failed, text }: ReadingPart): boolean {
  return failed || (kind !== "text" && kind !== "notice") || !isStockPhrase(text);
}

function isTextKept(listed: string, later: string): boolean {
  return listed === later || isStockPhrase(listed);
}

function isKept<Value extends string | number>(listed: Value, later: Value): boolean {
  return listed === later || listed === "" || listed === 0;
}

function isSubsequence<Item>(
  some: readonly Item[],
  all: readonly Item[],
  matches: (own: Item, other: Item) => boolean,
): boolean {
  let found = 0;
  for (const other of all) {
    const own = some[found];
    if (own !== undefined && matches(own, other)) found += 1;
  }
  return found === some.length;
}
