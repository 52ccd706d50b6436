/**
 * Puts together what a model was given for the answers of one chat.
 *
 * @module
 */

import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { shortened } from "../../core/json-view.ts";
import { refused } from "../../core/reasons.ts";
import {
  type ConversationMessage,
  type ModelInput,
  ModelInputSchema,
} from "../../gen/converge/ledger/v1/conversations_pb.ts";
import type { InputChangesSchema, InputHistorySchema } from "../../gen/converge/ledger/v1/inputs_pb.ts";
import type { Conversation, ConversationPort, PlacedMessage } from "../../readers/conversation.ts";
import type { StoredFeedback } from "../../readers/feedback/record.ts";
import { Targets, wireFeedback } from "../../readers/feedback/targets.ts";
import { textOf } from "../../readers/formats/otel/turns/wording.ts";
import { pricedStepOf } from "../../readers/message-spends.ts";
import { type Pricer, reportedCostOf } from "../../readers/prices/pricer.ts";
import { spendOf } from "../../readers/prices/spend-sum.ts";
import { ratesFor } from "../../readers/prices/tariff.ts";
import { wireMessage } from "../../readers/transcript.ts";
import { turnOf } from "../../readers/turns.ts";
import { type Address, ChatAnswers, isAnswer } from "./chat-answers.ts";
import { chatFormOf } from "./chat-form.ts";
import { type CostTerm, costTermsOf } from "./cost-terms.ts";
import { documentsOf } from "./documents.ts";
import { findRequest, originalOf } from "./find-request.ts";
import { type AnswerFilters, feedbackByAnswer, flaggedAnswersOf } from "./flagged.ts";
import { historyOf } from "./history.ts";
import { changesSincePrevious } from "./previous-call.ts";
import { type ReleaseCall, releaseCallOf } from "./release-call.ts";
import type { Request } from "./request.ts";

interface Further {
  readonly changes?: MessageInitShape<typeof InputChangesSchema> | undefined;
  readonly history?: MessageInitShape<typeof InputHistorySchema> | undefined;
  readonly flags?: string[];
  readonly error?: string;
}

const listedUnsentMax = 200;

export class ChatInputs {
  readonly #port: ConversationPort;
  readonly #answers: ChatAnswers;
  readonly #pricer: Pricer;
  readonly #feedback: ReadonlyMap<PlacedMessage, readonly StoredFeedback[]>;

  /** `port` reads the records of single calls. */
  constructor(port: ConversationPort, chat: Conversation, pricer: Pricer) {
    this.#port = port;
    this.#answers = new ChatAnswers(chat);
    this.#pricer = pricer;
    this.#feedback = feedbackByAnswer(this.#answers);
  }

  /** Without an address it is the last answer. Rejects with MESSAGE_NOT_FOUND or NOT_AN_ANSWER. */
  async inputAt(address: Address | undefined): Promise<ModelInput> {
    const answers = this.#answers;
    const found = address === undefined ? [] : answers.answersAt(address);
    const answer = found.at(-1) ?? this.#lastAnswer();
    const called = originalOf(answers, answer) ?? answer;
    const request = await findRequest(this.#port, answers, called);
    const input = this.#inputOf(answer, called, request, {
      changes: await changesSincePrevious(this.#port, answers, called, request),
      history: this.#historyOf(called, request),
    });
    const others = found.filter(
      (each) => !answers.piecesOf(answer).includes(each) && each.sequence === answer.sequence,
    );
    const indexes = others.map((each) => answers.addressOf(each).index).slice(-10);
    if (indexes.length > 0)
      input.caveats.push(
        `the entry has several answers, and this is the last: for another, give the index ${indexes.join(", ")}`,
      );
    return input;
  }

  /** Takes an address as `inputAt` does. */
  async releaseCallAt(address: Address | undefined): Promise<ReleaseCall | undefined> {
    const answers = this.#answers;
    const answer = (address && answers.answersAt(address).at(-1)) ?? this.#lastAnswer();
    return await releaseCallOf(this.#port, answers, originalOf(answers, answer) ?? answer);
  }

  /** Reads each input when it is asked for. */
  async *flaggedInputs(filters: AnswerFilters): AsyncGenerator<ModelInput, void> {
    for (const { answer, flags, error } of flaggedAnswersOf(this.#answers, this.#feedback, filters)) {
      const called = originalOf(this.#answers, answer) ?? answer;
      const request = await findRequest(this.#port, this.#answers, called);
      yield this.#inputOf(answer, called, request, { flags: [...flags], error });
    }
  }

  #lastAnswer(): PlacedMessage {
    const { chat } = this.#answers;
    const { message } = new Targets(chat).lastAnswer ?? {};
    if (message !== undefined && isAnswer(message)) return message;
    throw refused("MESSAGE_NOT_FOUND", "the conversation has no answer", {
      field: "context_id",
      value: chat.id.slice(0, 64),
    });
  }

  /** `called` is the model's own answer, which the application may have reworded as `answer`. */
  #inputOf(answer: PlacedMessage, called: PlacedMessage, request: Request, further: Further): ModelInput {
    const answers = this.#answers;
    const wired = this.#wireAnswer(answer, called);
    const caveats = [...request.caveats];
    if (called !== answer)
      caveats.push(
        `the application has reworded the model's answer ${called.contextId}@${called.sequence}, whose input this is`,
      );
    if (wired.spend?.missingRates.length)
      caveats.push(
        `the price lacks a rate for ${wired.spend.missingRates.join(", ")}, so the standard rates are used`,
      );
    const documents = documentsOf(answers.turnBefore(called), called.agent, request);
    const model = request.model ?? wired.model;
    // An answer that calls a tool proves that the record has left the tools out.
    const toolsKnown =
      request.areToolsKnown &&
      (request.tools.length > 0 || !called.parts.some(({ kind }) => kind === "call"));
    const form = request.recorded && chatFormOf(request, request.recorded, model, toolsKnown);
    return create(ModelInputSchema, {
      ...further,
      conversationId: answers.chat.id,
      answer: wired,
      labels: [...(answer.labels ?? [])],
      missing: request.missing,
      record: request.record,
      model,
      parameters: Array.from(request.parameters, ([name, value]) => ({ name, value })),
      instructions: request.instructions,
      messages: request.messages.map(({ role, parts }) => ({
        role,
        parts: wireMessage(turnOf({ ...called, parts, earlier: [] })).parts,
      })),
      documents: documents.map((document) => ({
        ...document,
        retrieval: answers.addressOf(document.retrieval),
      })),
      tools: [...request.tools],
      toolsKnown,
      costTerms: this.#costTermsOf(called),
      caveats,
      request: form?.json ?? "",
      requestCaveats: [...(form?.caveats ?? [])],
    });
  }

  #wireAnswer(answer: PlacedMessage, called: PlacedMessage): ConversationMessage {
    const pieces = this.#answers.piecesOf(answer);
    const step = this.#answers.stepOf(called);
    const { model, tokens, durationMs, finish = called.finish } = step ?? called;
    const parts = pieces.flatMap((piece) => piece.parts);
    const wired = wireMessage(turnOf({ ...answer, parts, model, tokens, durationMs, finish, earlier: [] }));
    const { index = 0 } = this.#answers.addressOf(answer);
    const anchor = { context: answer.contextId, sequence: Number(answer.sequence), index, checksum: 0 };
    wired.index = index;
    wired.feedback = (this.#feedback.get(pieces[0] ?? answer) ?? []).map((item) =>
      wireFeedback(item, { anchor, messageId: wired.messageId }),
    );
    if (step !== undefined && step.isCostInTotal !== true)
      wired.spend = spendOf(this.#pricer, [pricedStepOf(step)]);
    return wired;
  }

  #costTermsOf(answer: PlacedMessage): CostTerm[] {
    const step = this.#answers.stepOf(answer);
    if (step?.tokens === undefined) return [];
    const priced = pricedStepOf(step);
    const isEstimated = reportedCostOf(priced) === undefined && this.#pricer.costOf(priced) !== undefined;
    const tariff = isEstimated ? this.#pricer.tariffOf(priced) : undefined;
    const rates = tariff && ratesFor(tariff, step.tokens);
    const terms = rates === undefined ? [] : costTermsOf(rates, step.tokens);
    return terms.every(({ count }) => Number.isInteger(count) && count > 0 && count < 2 ** 32) ? terms : [];
  }

  /** Subagents and side calls are not expected to get the chat. */
  #historyOf(
    answer: PlacedMessage,
    request: Request,
  ): MessageInitShape<typeof InputHistorySchema> | undefined {
    const answers = this.#answers;
    const isInChat = (message: PlacedMessage): boolean =>
      (message.tracedCopies?.[0] ?? message).agent === undefined;
    if (request.missing !== undefined || !isInChat(answer)) return undefined;
    const earlier = answers.messages
      .slice(0, answers.positionOf(answers.piecesOf(answer)[0] ?? answer))
      .filter((message) => isInChat(message) && message.dropped !== "branch" && message.user === answer.user);
    const { count, unsent, areFirst, unknown = "" } = historyOf(earlier, request);
    return {
      messages: count,
      unsentCount: unsent.length,
      unsent: unsent.slice(0, listedUnsentMax).map((message) => ({
        message: answers.addressOf(message),
        role: message.role,
        excerpt: shortened(textOf(message) || callNamesOf(message)),
      })),
      unsentAreFirst: areFirst,
      unknown,
    };
  }
}

function callNamesOf({ parts }: PlacedMessage): string {
  return parts.flatMap((part) => (part.kind === "call" ? `call ${part.name}` : [])).join(", ");
}
