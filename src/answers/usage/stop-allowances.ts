/**
 * A generous guess at what stopped calls have used. `docs/reference/usage.md` states the rule. No sum includes it.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { compareCodePoints } from "../../core/entry.ts";
import { limits } from "../../core/limits.ts";
import { roundingLoss } from "../../core/rounding-loss.ts";
import { type StopAllowance, StopAllowanceSchema } from "../../gen/converge/ledger/v1/usage_pb.ts";
import type { Tokens } from "../../readers/message.ts";
import { type Pricer, reportedCostOf, roundedCost } from "../../readers/prices/pricer.ts";
import { costAt } from "../../readers/prices/tariff.ts";
import type { Row } from "../../readers/rows/row.ts";
import type { StepRow } from "../../readers/rows/step-rows.ts";
import { isStoppedCall } from "../../readers/stops.ts";
import { unsigned } from "../../readers/summary.ts";

type Size = Pick<Tokens, "input" | "output">;

/** What decides the rates of a call. */
interface Terms extends Pick<Tokens, "provider" | "tier"> {
  readonly model: string;
  readonly timeMs: number;
}

interface ChatCalls {
  readonly size: Size;
  /** Of its last call that names a model. */
  readonly last: Terms | undefined;
  readonly byModel: ReadonlyMap<string, Terms>;
  /** The models for which it reports a cost. */
  readonly billed: ReadonlySet<string>;
}

const sizeMin: Size = { input: 20_000, output: 8000 };
const growth = 2;
/** US dollars for a million tokens, where the model's rates are not known. */
const highRates = { input: 15, output: 75 };
const unpricedModelsMax = 5;

export class StopAllowances {
  readonly #pricer: Pricer;
  /** The models that have answered in the period, each with its first call in the first chat by id. */
  readonly #models = new Map<string, Terms & { readonly chatId: string }>();
  readonly #billed = new Set<string>();
  /** The stops that no rates are known for, by their model. That is empty if their chat names none. */
  readonly #unrated = new Map<string, { stops: number; input: number; output: number }>();
  #halves: readonly Row[] = [];
  #chat: ChatCalls | undefined;
  #stops = 0;
  #callsWithoutTokens = 0;
  #tokens = 0;
  #cost = 0;
  #costLoss = 0;

  constructor(pricer: Pricer) {
    this.#pricer = pricer;
  }

  get isCut(): boolean {
    return Math.max(this.#models.size, this.#unrated.size) >= limits.usageNamesMax;
  }

  /** Takes no rows at the end of a chat. */
  setChat(halves: readonly Row[]): void {
    this.#halves = halves;
    this.#chat = undefined;
  }

  add(step: StepRow): void {
    if (step.isStopped === true && (step.kind !== "model" || isStoppedCall(step))) return this.#addStop(step);
    const { model } = step;
    if (model === undefined || !step.tokens?.output) return;
    const chatId = this.#halves[0]?.id ?? "";
    if (!this.#models.has(model) && this.#models.size < limits.usageNamesMax)
      this.#models.set(model, { ...termsOf(model, step), chatId });
    if (reportedCostOf(step) !== undefined && this.#models.has(model)) this.#billed.add(model);
  }

  merge(other: StopAllowances): void {
    for (const [model, terms] of other.#models) {
      const known = this.#models.get(model);
      if (known === undefined || compareCodePoints(terms.chatId, known.chatId) < 0)
        this.#models.set(model, terms);
    }
    for (const model of other.#billed) this.#billed.add(model);
    for (const [model, { stops, ...size }] of other.#unrated) this.#addUnrated(model, stops, size);
    this.#stops += other.#stops;
    this.#callsWithoutTokens += other.#callsWithoutTokens;
    this.#tokens += other.#tokens;
    this.#addCost(other.#cost);
    this.#costLoss += other.#costLoss;
  }

  toMessage(): StopAllowance | undefined {
    if (this.#stops === 0) return undefined;
    const unpricedModels: string[] = [];
    let cost = this.#cost + this.#costLoss;
    const unrated = [...this.#unrated].sort(([a], [b]) => compareCodePoints(a, b));
    for (const [model, { stops, input, output }] of unrated) {
      const size = { input: input / stops, output: output / stops };
      if (model === "") cost += stops * this.#dearestCostOf(size);
      else if (this.#billed.has(model)) cost += stops * highCostOf(size);
      else unpricedModels.push(model);
    }
    return create(StopAllowanceSchema, {
      stops: this.#stops,
      callsWithoutTokens: this.#callsWithoutTokens,
      tokens: unsigned(this.#tokens),
      cost: roundedCost(cost),
      unpricedModels: unpricedModels.sort().slice(0, unpricedModelsMax),
    });
  }

  #addStop(step: StepRow): void {
    const { size, last, byModel, billed } = (this.#chat ??= callsOf(this.#halves));
    const isCall = step.kind === "model";
    const model = (isCall ? step.model : undefined) ?? last?.model ?? "";
    this.#stops += 1;
    if (isCall && step.tokens === undefined) this.#callsWithoutTokens += 1;
    this.#tokens += size.input + size.output;
    const terms = { ...(byModel.get(model) ?? termsOf(model, step)), timeMs: step.timeMs };
    const cost = model === "" ? undefined : this.#costOf(terms, size);
    if (cost !== undefined || billed.has(model)) this.#addCost(cost ?? highCostOf(size));
    else if (this.#unrated.has(model) || model === "" || this.#unrated.size <= limits.usageNamesMax + 1)
      this.#addUnrated(model, 1, size);
  }

  #addCost(cost: number): void {
    this.#costLoss += roundingLoss(this.#cost, cost);
    this.#cost += cost;
  }

  #addUnrated(model: string, stops: number, { input, output }: Size): void {
    const sum = this.#unrated.getOrInsert(model, { stops: 0, input: 0, output: 0 });
    sum.stops += stops;
    sum.input += input;
    sum.output += output;
  }

  #dearestCostOf(size: Size): number {
    const costs = Array.from(this.#models.values(), (terms) => this.#costOf(terms, size) ?? highCostOf(size));
    return costs.length === 0 ? highCostOf(size) : Math.max(...costs);
  }

  #costOf({ model, timeMs, provider, tier }: Terms, size: Size): number | undefined {
    const tokens = { ...size, provider, tier };
    const tariff = this.#pricer.tariffOf({ model, tokens, timeMs });
    return tariff && costAt(tariff, tokens);
  }
}

/** Looks at the whole chat, also outside the period: each call gets the history. */
function callsOf(halves: readonly Row[]): ChatCalls {
  const calls = halves.flatMap(({ steps }) => steps.filter(({ kind }) => kind === "model"));
  let { input, output } = sizeMin;
  let last: Terms | undefined;
  const byModel = new Map<string, Terms>();
  const billed = new Set<string>();
  for (const call of calls.sort((one, other) => one.timeMs - other.timeMs)) {
    const { model, tokens, agent } = call;
    input = Math.max(input, growth * ((tokens?.input ?? 0) + (tokens?.output ?? 0)));
    output = Math.max(output, growth * (tokens?.output ?? 0));
    if (model === undefined || !tokens?.output) continue;
    byModel.set(model, termsOf(model, call));
    // A subagent or a side call may have a cheaper model than the chat.
    if (agent === undefined || last === undefined) last = byModel.get(model);
    if (reportedCostOf(call) !== undefined) billed.add(model);
  }
  return { size: { input, output }, last, byModel, billed };
}

function termsOf(model: string, { tokens, timeMs }: StepRow): Terms {
  return { model, timeMs, provider: tokens?.provider, tier: tokens?.tier };
}

function highCostOf({ input, output }: Size): number {
  return (input * highRates.input + output * highRates.output) / 1e6;
}
