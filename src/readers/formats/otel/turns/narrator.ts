/**
 * Writes the messages for the events of a conversation. `cues.ts` must list all that it reads of them.
 *
 * @module
 */

import { defined } from "../../../../core/defined.ts";
import { type Message, noticeOf } from "../../../message.ts";
import { stopped } from "../../ai-sdk/facts.ts";
import type { Turn } from "./chat.ts";
import { markFailedAttempts } from "./extractions.ts";
import { type Inputs, withoutResults } from "./inputs.ts";
import { neighboursMax } from "./model-calls.ts";
import type { Narration } from "./narration.ts";
import type { Request } from "./open-calls.ts";
import { endOf, errorOf, type Operation, type Place, placeOf } from "./operations.ts";
import {
  changedArgumentsOf,
  embeddingOf,
  failureOf,
  modelFactsOf,
  retrievalOf,
  type ToolRun,
} from "./outcomes.ts";
import type { Purpose } from "./outline.ts";
import { RunResults } from "./run-results.ts";
import type { Setting } from "./setting.ts";
import { latestEndOf } from "./span-ends.ts";
import type { Event, TurnStart } from "./timeline.ts";
import type { Transcript } from "./transcript.ts";
import { hasPart, notRecorded, wordsOf } from "./wording.ts";

interface RunningTool extends ToolRun {
  readonly transcript: Transcript;
  readonly request: Request;
}

const onBranch = { dropped: "branch" } as const;
const asOtherChoice = { agent: "another choice", isSideCall: true, hasNoCall: true } as const;

export class Narrator {
  readonly #setting: Setting;
  readonly #narration: Narration;
  readonly #chat: Transcript;
  readonly #inputs: Inputs;
  readonly #running = new Map<Operation, RunningTool>();
  readonly #runResults = new RunResults();

  constructor(setting: Setting, narration: Narration) {
    this.#setting = setting;
    this.#narration = narration;
    this.#chat = narration.chat;
    this.#inputs = narration.inputs;
  }

  tell(event: Event): void {
    switch (event.kind) {
      case "turn start":
        this.#startTurn(event);
        break;
      case "turn end":
        this.#endTurn(event.turn);
        break;
      case "model":
        this.#addInput(event.purpose);
        this.#addOverdueResults(event.purpose);
        this.#addAnswer(event.purpose);
        break;
      case "tool start":
        this.#startTool(event.operation, event.tool);
        break;
      case "tool end":
        this.#endTool(event.operation);
        break;
      case "embedding":
        this.#searcherIn(event.tool).add(embeddingOf(event.operation), modelFactsOf(event.operation));
        break;
      case "retrieval":
        this.#searcherIn(event.tool).add(retrievalOf(event.operation), outcomePlaceOf(event.operation));
        break;
      case "crash":
        this.#chat.add(noticeOf(errorOf([event.span]), true), {
          ...placeOf([event.span]),
          timeNs: event.span.endNs,
        });
    }
  }

  #startTurn(start: TurnStart): void {
    const { turn, startNs: timeNs } = start;
    const { question, exchanges, abandoned } = turn;
    if (exchanges.length > 0) this.#inputs.addPast(start, this.#setting.isResumed);
    if (question === undefined) return;
    this.#chat.add(shownRequest(question.message), {
      ...placeOf(question.layers),
      ...defined({ messageId: question.message.messageId }),
      timeNs,
      ...(abandoned === "turn" && onBranch),
    });
    this.#inputs.note(question.message, this.#chat);
  }

  /** Adds the answer that the user got, if the application has changed the model's. */
  #endTurn({ run: { answer, span }, exchanges, abandoned }: Turn): void {
    if (answer === undefined || span?.isError === true) return;
    const calls = exchanges
      .flatMap((exchange) => exchange.calls)
      .filter(({ startNs }) => startNs <= latestEndOf(answer.span));
    const given = calls.map((call) => wordsOf(call.answer)).filter(Boolean);
    if ([given.at(-1), given.join("")].includes(wordsOf(answer.message))) return;
    const message = {
      role: "assistant",
      parts: answer.message.parts.filter(({ kind }) => kind === "text" || kind === "file"),
    };
    this.#chat.add(message, {
      ...placeOf([answer.span]),
      ...defined({ messageId: answer.message.messageId }),
      timeNs: answer.span.endNs,
      hasNoCall: true,
      ...(abandoned && onBranch),
    });
    this.#inputs.note(message, this.#chat);
  }

  #addInput({ call, exchange, speaker, turn }: Purpose): void {
    const transcript = this.#narration.transcriptOf(speaker);
    const place = placeOf(call.layers);
    const request = call === exchange.first ? call.request : undefined;
    this.#inputs.addRest(call, transcript, place, request);
    if (request === undefined) return;
    if (turn === undefined) {
      const isTask =
        speaker.isSideCall !== true && (exchange.previous === undefined || call.tool === undefined);
      transcript.add(shownRequest(request), place, isTask ? "task" : "prompt");
    } else if (
      turn.question !== undefined &&
      !this.#inputs.isRelayed(request) &&
      ![wordsOf(turn.question.message), ""].includes(wordsOf(request))
    )
      transcript.add(shownRequest(request), { ...place, ...(turn.abandoned && onBranch) }, "prompt");
  }

  #addOverdueResults({ call, exchange, speaker }: Purpose): void {
    for (const request of this.#narration.lastRequests.get(exchange.first.span) ?? []) {
      request.isPassed = true;
      this.#narration.passedRequests.getOrInsert(exchange.first.span, []).push(request);
      if (request.resultAt !== undefined) continue;
      this.#narration.overdue.push(request);
      const found = this.#runResults.find(request.call.id, call.span);
      if (found === undefined) continue;
      const place = { ...placeOf([found.span]), timeNs: call.startNs };
      this.#narration.transcriptOf(speaker).addResultOfInput(found.result, place);
    }
  }

  #addAnswer(purpose: Purpose): void {
    const { call, exchange, speaker, turn } = purpose;
    const { tokens, isWholeRun } = call;
    const answer = this.#setting.extractions.answerOf(purpose) ?? call.answer;
    if (isWholeRun && answer === undefined && tokens === undefined) return;
    const transcript = this.#narration.transcriptOf(speaker);
    const place = { ...placeOf(call.answerIn), timeNs: endOf(call.span).timeNs };
    const [given, ending] = [answer?.parts ?? [], call.isAborted ? [stopped] : failureOf(call)];
    const parts = ending.length === 0 ? given : [...given, ...ending];
    const hasNoCall = isWholeRun && tokens === undefined && this.#setting.hasTracedModel;
    const isEmpty = parts.length === 0 && call.isBlank;
    const requests = transcript.add(
      { role: "assistant", parts: parts.length > 0 || isEmpty ? parts : noticeOf(notRecorded).parts },
      {
        ...modelFactsOf(call),
        ...place,
        ...defined({ messageId: call.messageId }),
        tokens,
        ...(call.otherChoices.length > 0 && { finish: call.finish }),
        ...(isEmpty && { finish: call.finish ?? "empty" }),
        ...(hasNoCall && { hasNoCall }),
        ...(turn?.opening.first === call && call.lastInput === undefined && { opensTurn: true }),
        ...(turn?.abandoned && onBranch),
      },
    );
    if (call.answer !== undefined && answer !== call.answer) {
      // A later history has an extraction as a call again.
      transcript.remember(call.answer);
      markFailedAttempts(
        this.#narration.messages,
        call.answer,
        this.#narration.passedRequests.get(exchange.first.span) ?? [],
      );
    }
    this.#narration.lastRequests.set(exchange.first.span, requests);
    for (const choice of call.otherChoices)
      this.#narration.messages.push({ ...choice, ...place, ...asOtherChoice });
    if (answer !== undefined) this.#inputs.note(answer, transcript);
    if (!hasPart(answer, "call")) return;
    const callers = new Set([transcript, ...(this.#narration.callers.get(call.tool?.span) ?? [])]);
    this.#narration.callers.set(call.tool?.span, [...callers].slice(0, neighboursMax));
  }

  /** Adds the call, unless a model has asked for it. */
  #startTool(operation: Operation, outer: Operation | undefined): void {
    const run = this.#setting.fits.runOf(operation);
    const own = this.#within(outer);
    const callers = [...new Set([...(this.#narration.callers.get(outer?.span) ?? []), own])];
    // The AI SDK gives the provider's own tools spans too. Only a failure is not in the answer.
    const isAnswered =
      operation.error === undefined && callers.some((caller) => caller.hasAnswered(run.call));
    const asked = this.#setting.fits.choose(run, (each) =>
      callers.flatMap((transcript) =>
        transcript.candidatesFor(each).map((candidate) => ({ ...candidate, transcript })),
      ),
    );
    if (isAnswered && asked?.request.call.id !== run.call.id) return;
    const transcript = asked?.transcript ?? own;
    const request =
      asked?.request ?? own.add({ role: "tool", parts: [run.call] }, placeOf(operation.layers))[0];
    if (request === undefined) return;
    request.hasSpan = true;
    transcript.take(request, run);
    this.#running.set(operation, { ...run, transcript, request });
  }

  #endTool(operation: Operation): void {
    const running = this.#running.get(operation);
    if (running === undefined) return;
    const { transcript, request, call, result } = running;
    this.#running.delete(operation);
    if (result === undefined) transcript.reopen(request);
    else
      transcript.addResultOfSpan(
        request,
        result,
        outcomePlaceOf(operation),
        changedArgumentsOf(request.call, call),
      );
  }

  /** A tool without a subagent searches for its caller. */
  #searcherIn(tool: Operation | undefined): Transcript {
    const running =
      tool === undefined || this.#setting.toolsWithModel.has(tool) ? undefined : this.#running.get(tool);
    return running?.transcript ?? this.#within(tool);
  }

  #within(tool: Operation | undefined): Transcript {
    return this.#narration.transcriptOf({ agent: tool?.span.tool });
  }
}

function outcomePlaceOf({ layers, span }: Operation): Place {
  return { ...placeOf(layers), ...endOf(span) };
}

function shownRequest(request: Message): Message {
  return request.parts.length === 0
    ? { role: "user", parts: [{ kind: "text", text: notRecorded }] }
    : withoutResults(request);
}
