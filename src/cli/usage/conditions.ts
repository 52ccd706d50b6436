/**
 * The conditions of `usage --check`, such as `failure-rate<5%`, and the figures that they can name.
 *
 * @module
 */

import type { Outcomes, UsageTotals } from "../../client/usage.ts";
import { quote } from "../../core/errors.ts";
import { amountIn, dollarText, moneyText, type SpendFigures } from "../../core/money.ts";
import { parseDuration } from "../../core/time-text.ts";
import { costPerTurnText, percentText } from "../../core/turn-figures.ts";
import { UsageError } from "../errors.ts";
import { durationText, numberText } from "./cells.ts";

export interface Condition {
  /** As it was written, without blanks. */
  readonly text: string;
  readonly figure: FigureName;
  readonly operator: Operator;
  /** In dollars, percent, milliseconds, or a count. */
  readonly limit: number;
}

export type CheckedTotals = UsageTotals & { readonly outcomes: Outcomes };

interface Figure {
  readonly unit: keyof typeof units;
  /** Undefined if the period has nothing from which to compute it. */
  valueOf(totals: CheckedTotals): number | undefined;
  /** How much higher it may be because of stopped calls. */
  allowanceOf?(totals: CheckedTotals): number;
  /** The number, by default. */
  textOf?(totals: CheckedTotals): string;
}

export type FigureName = keyof typeof figures;
type Operator = keyof typeof comparisons;

const textLengthMax = 100;
const multiples = new Map(Object.entries({ "": 1, k: 1e3, K: 1e3, M: 1e6 }));

/** `scaleOf` takes the signs before and after a number, and returns undefined for wrong ones. */
const units = {
  count: {
    example: "10, 5k or 2M",
    scaleOf: (before: string, after: string) => (before ? undefined : multiples.get(after)),
  },
  dollars: {
    example: "20 or 0.05, in US dollars",
    scaleOf: (_: string, after: string) => (after ? undefined : 1),
  },
  percent: {
    example: "5%",
    scaleOf: (before: string, after: string) => (before || after !== "%" ? undefined : 1),
  },
  time: {
    example: "800ms, 2.5s or 1m",
    scaleOf: (before: string, after: string) => (before ? undefined : parseDuration(`1${after}`)),
  },
} as const;

const comparisons = {
  "<": (value: number, limit: number) => value < limit,
  "<=": (value: number, limit: number) => value <= limit,
  ">": (value: number, limit: number) => value > limit,
  ">=": (value: number, limit: number) => value >= limit,
  "=": (value: number, limit: number) => value === limit,
} as const;

export const figures = {
  cost: {
    unit: "dollars",
    valueOf: ({ spend }) => spend?.total ?? 0,
    allowanceOf: ({ stopAllowance }) => stopAllowance?.cost ?? 0,
    textOf: ({ spend }) => (isAllStopped(spend) ? dollarText(0) : costText(spend)),
  },
  "cost-per-turn": {
    unit: "dollars",
    valueOf: ({ spend, outcomes: { turns } }) =>
      turns === 0 ? undefined : withoutNoise((spend?.total ?? 0) / turns),
    allowanceOf: ({ stopAllowance, outcomes: { turns } }) =>
      turns === 0 ? 0 : (stopAllowance?.cost ?? 0) / turns,
    textOf: ({ spend, outcomes: { turns } }) =>
      isAllStopped(spend) ? dollarText(0) : (costPerTurnText(spend, turns) ?? "unknown"),
  },
  tokens: {
    unit: "count",
    valueOf: ({ inputTokens = 0, outputTokens = 0 }) => inputTokens + outputTokens,
    allowanceOf: ({ stopAllowance }) => stopAllowance?.tokens ?? 0,
  },
  conversations: { unit: "count", valueOf: ({ conversations }) => conversations },
  turns: outcome("turns"),
  failures: outcome("failedTurns"),
  "failure-rate": {
    unit: "percent",
    valueOf: ({ outcomes: { turns, failedTurns } }) =>
      turns === 0 ? undefined : (100 * failedTurns) / turns,
    textOf: ({ outcomes: { turns, failedTurns } }) =>
      `${percentText(failedTurns, turns)} (${numberText(failedTurns)} of ${numberText(turns)} turns)`,
  },
  "thumbs-up": outcome("thumbsUp"),
  "thumbs-down": outcome("thumbsDown"),
  cut: outcome("cutAnswers"),
  filtered: outcome("filteredAnswers"),
  refused: outcome("refusedAnswers"),
  empty: outcome("emptyAnswers"),
  "time-median": timeToAnswer("medianMs"),
  "time-p95": timeToAnswer("p95Ms"),
} satisfies Readonly<Record<string, Figure>>;

/** Throws UsageError. */
export function parseCondition(given: string): Condition {
  const wrong = (fault: string): Error => new UsageError(`--check ${quote(given)} ${fault}`);
  const names = `the figures are ${Object.keys(figures).join(", ")}`;
  const parts = given.length > textLengthMax ? null : /^([^<>=]*)(<=|>=|<|>|=)(.*)$/s.exec(given);
  if (parts === null)
    throw wrong(`is no condition: write it in quotes, like 'cost<20', with <, <=, >, >= or =; ${names}`);
  const [figure = "", operator = "", amount = ""] = parts.slice(1).map((part) => part.trim());
  if (!isFigureName(figure)) throw wrong(`names no figure; ${names}`);
  const unit = units[figures[figure].unit];
  const [, before = "", digits = "", after = ""] = /^(\$?)([\d.]+) *([a-zA-Z%]*)$/.exec(amount) ?? [];
  const number = amountIn(digits);
  // Zero is the same in all units.
  const scale = number === 0 && before + after === "" ? 1 : unit.scaleOf(before, after);
  if (number === undefined || scale === undefined)
    throw wrong(`has no limit for ${figure}: write it like ${unit.example}`);
  const text = `${figure}${operator}${before}${digits}${after}`;
  return { text, figure, operator: operator as Operator, limit: withoutNoise(number * scale) };
}

export function holds({ operator, limit }: Condition, value: number): boolean {
  return comparisons[operator](value, limit);
}

export function allowanceOf(name: FigureName, totals: CheckedTotals): number {
  const figure: Figure = figures[name];
  return figure.allowanceOf?.(totals) ?? 0;
}

export function figureText(name: FigureName, totals: CheckedTotals): string {
  const figure: Figure = figures[name];
  return figure.textOf?.(totals) ?? numberText(figure.valueOf(totals));
}

function isFigureName(name: string): name is FigureName {
  return Object.hasOwn(figures, name);
}

/** Also true without any call. */
function isAllStopped(spend: SpendFigures | undefined): boolean {
  return (spend?.calls ?? 0) === (spend?.stoppedCalls ?? 0);
}

function costText(spend: SpendFigures | undefined): string {
  return spend?.total === undefined ? "unknown" : moneyText(spend);
}

function outcome(name: keyof Outcomes): Figure {
  return { unit: "count", valueOf: ({ outcomes }) => outcomes[name] };
}

function timeToAnswer(name: "medianMs" | "p95Ms"): Figure {
  const valueOf = (totals: UsageTotals): number | undefined => totals.timeToAnswer?.[name];
  return { unit: "time", valueOf, textOf: (totals) => durationText(valueOf(totals)) };
}

/** Removes the noise of binary fractions. */
function withoutNoise(value: number): number {
  return Number(value.toPrecision(15));
}
