/**
 * Tells whether the outline of a chat needs no turn to understand another, apart from the one just before it. A rule of the outline
 * that compares distant turns must have no effect on such a chat, or be excluded here, or be among its lessons or claims.
 *
 * @module
 */

import type { Claim } from "../../../conversation.ts";
import type { Message, ToolCall } from "../../../message.ts";
import type { Span } from "../trace.ts";
import type { Turn } from "./chat.ts";
import { type Exchange, instructionsOf, templateOf } from "./exchanges.ts";
import { mayBeSummary } from "./inputs.ts";
import type { ModelCall } from "./model-calls.ts";
import { callKeysOf } from "./open-calls.ts";
import { toolRunOf } from "./outcomes.ts";
import type { Outline, Purpose } from "./outline.ts";
import type { Stated } from "./runs.ts";
import { contains, hasPart, hasSameWords, isRequest, wordsOf } from "./wording.ts";

export function isLinearChat(outline: Outline): boolean {
  const { tree, turns, purposes, delegations, crashes, isGuess, hasGuessedQuestion, weighsPeers } = outline;
  const asides = purposes.filter(({ turn }) => turn === undefined);
  const tracesWithAsides = new Set(asides.filter(isAmongChat).map(({ call }) => call.span.contextId));
  return (
    !isGuess &&
    !hasGuessedQuestion &&
    !weighsPeers &&
    runsToolsAsAsked(outline) &&
    delegations.length + crashes.length === 0 &&
    turns.every(isOneExchange) &&
    formOneLine(turns, tracesWithAsides) &&
    asides.every(standsAside) &&
    purposes.every(({ call }) => isSelfContained(call)) &&
    areSuccessive(Map.groupBy(tree.spans, ({ contextId }) => contextId).values())
  );
}

/** Where one turn has had its question or its answer, the others are searched too. Projects are compared across all turns. */
export function lessonsOfChat({ tree, turns, envelopeMembers }: Outline): string[] {
  const members = turns.flatMap(({ run }) => [run.question, run.answer].flatMap(memberOf));
  const projects = tree.spans.flatMap(({ service, project }) =>
    project === undefined ? [] : `project ${service} ${project}`,
  );
  return [...new Set([...envelopeMembers, ...members, ...projects])];
}

/**
 * Templates tell the chat from the calls beside it in all turns. A call without a parent may retry any failed one. A history without
 * the first question may have the answer of any side call as its summary. An answer that is a member of a side call's makes that an
 * envelope.
 */
export function claimsOfChat({ turns, purposes }: Outline): Claim[] {
  const claims: Claim[] = [];
  for (const purpose of purposes) {
    const { call, exchange, speaker, turn } = purpose;
    const templates = isAmongChat(purpose) ? [templateOf(exchange), instructionsOf(call)] : [];
    for (const template of templates.filter(Boolean))
      claims.push([`the chat has ${template}`, turn !== undefined]);
    const members = turn === undefined ? (call.span.contents.output.texts ?? []) : [];
    for (const member of members.filter((each) => wordsOf(each) !== "" && !hasSameWords(each, call.answer)))
      claims.push([`an answer is ${wordsOf(member)}`, false]);
    claims.push([`an answer is ${wordsOf(call.answer)}`, true]);
    if (hasFailed(exchange)) claims.push(["a call awaits its retry", true]);
    if (call.span.parentId === "") claims.push(["a call awaits its retry", false]);
    if (speaker.isSideCall === true && maySumUp(call)) claims.push(["a summary is written", true]);
  }
  return keepFirstQuestion(turns) ? claims : [...claims, ["a summary is written", false]];
}

/** The narrator may take the arguments of a tool call as the answer. */
function maySumUp({ answer }: ModelCall): boolean {
  return answer !== undefined && (mayBeSummary(answer) || hasPart(answer, "call"));
}

function keepFirstQuestion(turns: readonly Turn[]): boolean {
  const [first] = turns;
  if (first === undefined) return true;
  const oldestOf = ({ opening }: Turn): Message | undefined => opening.first.readInput().find(isRequest);
  const question = hasHistory(first.opening) ? oldestOf(first) : first.question?.message;
  return turns.every((turn) => contains(oldestOf(turn), question));
}

function memberOf(stated: Stated | undefined): string | [] {
  if (stated === undefined || !("path" in stated.message)) return [];
  return `${stated.message.role} ${String(stated.message.path)}`;
}

function isOneExchange({ run, exchanges }: Turn): boolean {
  return exchanges.length === 1 && run.mayBeOneTurn !== true;
}

/** Each turn goes on from the last answer. No history proves a failed turn or the last one, so their instructions must. */
function formOneLine(turns: readonly Turn[], tracesWithAsides: ReadonlySet<string>): boolean {
  let answered: Exchange | undefined;
  let failed: Turn[] = [];
  for (const turn of turns) {
    const { opening } = turn;
    const needsProof = hasFailed(opening) || tracesWithAsides.has(opening.first.span.contextId);
    if (needsProof && templateOf(opening) === "") return false;
    if (answered === undefined ? hasFailed(opening) : !follows(opening, answered, failed)) return false;
    if (
      needsProof &&
      answered !== undefined &&
      instructionsOf(opening.first) !== instructionsOf(answered.last)
    )
      return false;
    if (hasFailed(opening)) failed.push(turn);
    else [answered, failed] = [opening, []];
  }
  return true;
}

/** The history may have kept the questions of the failed turns since that answer. */
function follows(
  { first, previous, followsDirectly }: Exchange,
  answered: Exchange,
  failed: readonly Turn[],
): boolean {
  if (previous !== answered || followsDirectly) return previous === answered;
  const { otherRequests, readInput, isCut } = first;
  const hasFailedBefore = (request: Message): boolean =>
    failed.some(({ question }) => hasSameWords(question?.message, request));
  return (
    !isCut &&
    otherRequests.length > 0 &&
    otherRequests.every(hasFailedBefore) &&
    hasSameWords(readInput().at(-2 - otherRequests.length), answered.last.answer)
  );
}

/** A prompt that an earlier turn has had is not shown again. That changes no time if the request of the same call is shown. */
function standsAside(purpose: Purpose): boolean {
  const { call, exchange, speaker } = purpose;
  const isLinked = isAmongChat(purpose) && (hasHistory(exchange) || exchange.next.length > 0);
  const goesOn = speaker.isSideCall === true && call !== exchange.last && call.error === undefined;
  return !isLinked && !goesOn && exchange.first.request !== undefined;
}

/** The calls within a tool or a helper are compared only with each other. */
function isAmongChat({ call }: Purpose): boolean {
  return (call.tool ?? call.helper) === undefined;
}

function hasHistory({ first }: Exchange): boolean {
  return first.readInput().some(({ role }) => role === "assistant");
}

function hasFailed({ last }: Exchange): boolean {
  return last.error !== undefined;
}

/**
 * A cut input is compared with all earlier requests, missing roles are inferred from all calls, and a missing id is made of the number
 * of messages so far.
 */
function isSelfContained({ isWholeRun, isCut, layers, answer, error }: ModelCall): boolean {
  return (
    !isWholeRun &&
    !isCut &&
    layers.every(({ contents }) => contents.input.lacksRoles !== true) &&
    (answer?.parts.every((part) => part.kind !== "call" || part.id !== "") ?? error !== undefined)
  );
}

/** Any other span of a tool may fit a request of an earlier turn better. */
function runsToolsAsAsked({ tree, purposes }: Outline): boolean {
  const asked = new Set(
    purposes.flatMap(({ call: { span, answer } }) =>
      (answer?.parts ?? []).flatMap((part) => (part.kind === "call" ? signsOf(part, span) : [])),
    ),
  );
  return tree.operations
    .filter(({ span }) => span.kind === "tool")
    .every((tool) => signsOf(toolRunOf(tool).call, tool.span).some((sign) => asked.has(sign)));
}

function signsOf(call: ToolCall, { contextId }: Span): string[] {
  const { id, name, arguments: given } = callKeysOf(call);
  return [...(id === undefined ? [] : [id]), `${name} ${given}`].map((sign) => `${contextId} ${sign}`);
}

function areSuccessive(traces: Iterable<readonly Span[]>): boolean {
  let endNs = 0n;
  for (const spans of traces) {
    if (spans.some(({ startNs }) => startNs < endNs)) return false;
    for (const span of spans) if (span.endNs > endNs) endNs = span.endNs;
  }
  return true;
}
