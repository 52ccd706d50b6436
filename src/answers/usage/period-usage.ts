/**
 * Adds up the chats of one period. Its steps are those of a count, and its conversations those of the list.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { isWorthListing } from "../../indexes/catalog/line.ts";
import type { ListedRow, Row } from "../../readers/rows/row.ts";
import { hasAgent } from "../../readers/agents.ts";
import { hasTimeIn } from "../list/chat-steps.ts";
import { stepsOfUser } from "../list/own-part.ts";
import { millisecondsOf } from "../list/question.ts";
import { unsigned } from "../../readers/summary.ts";
import { joinedSteps } from "../../readers/twins/step-pairs.ts";
import type { Period } from "../../core/period.ts";
import {
  type GetUsageReportRequest,
  type UsageTotals,
  UsageTotalsSchema,
} from "../../gen/converge/ledger/v1/usage_pb.ts";
import type { Pricer } from "../../readers/prices/pricer.ts";
import type { ChatObserver, LineReader } from "../scan/chat-observer.ts";
import type { DistributionMemory } from "../scan/distribution.ts";
import { halvesOf } from "../../readers/rows/chat-pairing.ts";
import type { StepRow } from "../../readers/rows/step-rows.ts";
import { userOf, userValueOf } from "../../readers/rows/step-values.ts";
import { AnswerTimer } from "./answer-timer.ts";
import type { Breakdown } from "./breakdown.ts";
import { Consumption } from "./consumption.ts";
import { DurationSet } from "./durations.ts";
import { ChatUsage } from "./spenders.ts";

export interface PeriodParts extends Pick<GetUsageReportRequest, "prefix" | "user" | "agent"> {
  readonly period: Period;
  readonly pricer: Pricer;
  readonly memory: DistributionMemory;
  readonly breakdown?: Breakdown;
}

const undecidedMax = 4096;
const linesPerRead = 64;

export class PeriodUsage implements ChatObserver {
  readonly period: Period;
  readonly narrowing: ChatObserver["narrowing"];
  readonly answerTimes: DurationSet;
  readonly #parts: PeriodParts;
  /** As a step has it. */
  readonly #user: string;
  readonly #timer: AnswerTimer;
  readonly #consumption: Consumption;
  /** The chats whose steps do not tell if the list has them: they may have only embeddings, or messages that are no steps. */
  readonly #undecided: ChatUsage[] = [];
  #chat: ChatUsage | undefined;
  #conversations = 0;
  #failedConversations = 0;

  constructor(parts: PeriodParts) {
    this.period = parts.period;
    this.narrowing = {
      users: parts.user === "" ? undefined : [parts.user],
      during:
        (parts.period.sinceNs ?? parts.period.untilNs) === undefined
          ? undefined
          : millisecondsOf(parts.period),
    };
    this.answerTimes = new DurationSet(parts.memory);
    this.#parts = parts;
    this.#user = userValueOf(parts.user);
    this.#timer = new AnswerTimer(this.answerTimes);
    this.#consumption = new Consumption(parts.pricer);
  }

  get bytes(): number {
    return this.#parts.memory.bytes + (this.#parts.breakdown?.bytes ?? 0);
  }

  get mustSettle(): boolean {
    return this.#undecided.length >= undecidedMax;
  }

  beginChat(halves: readonly [Row, ...Row[]]): boolean {
    this.#endChat();
    const { user, agent, pricer, breakdown } = this.#parts;
    if (user !== "" && !halves.some(({ users }) => users.includes(user))) return false;
    if (agent !== "" && !hasAgent(halves, agent)) return false;
    const first = halves[0];
    // Only the breakdown is worth decoding the users.
    const owner = breakdown && userOf(halves.find(({ users }) => users.length > 0) ?? first);
    this.#chat = new ChatUsage(pricer, first.id, first.twins, owner);
    this.#timer.beginChat(first);
    return true;
  }

  addStep(step: StepRow): void {
    if (this.#isOfOthers(step)) return;
    this.#noteActivity(step);
    this.#chat?.add(step);
    this.#timer.add(step);
    this.#parts.breakdown?.addStep(step);
  }

  addCopy(step: StepRow): void {
    if (this.#isOfOthers(step)) return;
    this.#noteActivity(step);
    this.#parts.breakdown?.addCopy(step);
  }

  addRepeat(step: StepRow): void {
    if (!this.#isOfOthers(step)) this.#noteActivity(step);
  }

  #isOfOthers({ user }: StepRow): boolean {
    return user !== undefined && this.#user !== "" && user !== this.#user;
  }

  #noteActivity({ kind, status, isRoutine, tokens }: StepRow): void {
    const chat = this.#chat;
    if (chat === undefined) return;
    // An embedding is a model call without output.
    chat.hasTalk ||= kind !== "model" || (tokens?.output ?? 0) > 0;
    chat.hasFailed ||= status === "error" && !isRoutine;
  }

  async settle(linesOf: LineReader): Promise<void> {
    this.#endChat();
    while (this.#undecided.length > 0) {
      const chats = this.#undecided.splice(0, linesPerRead);
      const rows = await linesOf(chats.flatMap(({ halfIds }) => halfIds));
      const byId = new Map(rows.map((row) => [row.id, row]));
      for (const chat of chats) this.#addChat(chat, this.#isListed(halvesOf(chat.halfIds, byId)));
    }
    await this.#parts.breakdown?.spenders.readTitles(linesOf, this.#parts.user);
  }

  toTotals(): UsageTotals {
    return create(UsageTotalsSchema, {
      sinceNs: unsigned(this.period.sinceNs),
      untilNs: unsigned(this.period.untilNs),
      conversations: this.#conversations,
      failedConversations: this.#failedConversations,
      timeToAnswer: this.answerTimes.toDurations(),
      ...this.#consumption.splitFields(),
    });
  }

  #endChat(): void {
    const chat = this.#chat;
    if (chat === undefined) return;
    this.#chat = undefined;
    this.#timer.endChat();
    if (!this.#hasListedId(chat)) this.#addChat(chat, false);
    else if (chat.hasTalk) this.#addChat(chat, true);
    else this.#undecided.push(chat);
  }

  /** A prefix may select only members of a chat, or several traced halves, of which the list shows the first. */
  #hasListedId({ id, twins }: ChatUsage): boolean {
    const { prefix } = this.#parts;
    if (!id.startsWith(prefix)) return false;
    return (
      twins.length < 2 ||
      twins[0]?.startsWith(prefix) === true ||
      !twins.some((twin) => twin.startsWith(prefix) && twin < id)
    );
  }

  #isListed(halves: readonly ListedRow[]): boolean {
    const { during } = this.narrowing;
    const { user } = this.#parts;
    if (halves[0]?.source === undefined || !(isWorthListing(halves) || user !== "")) return false;
    return during === undefined || hasTimeIn(halves, stepsOfUser(joinedSteps(halves), user), user, during);
  }

  #addChat(chat: ChatUsage, isListed: boolean): void {
    this.#consumption.merge(chat);
    this.#parts.breakdown?.spenders.add(chat, isListed);
    if (!isListed) return;
    this.#conversations += 1;
    if (chat.hasFailed) this.#failedConversations += 1;
  }
}
