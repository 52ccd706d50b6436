/**
 * The calls of a conversation, each with the facts of all its layers and its place in the tree of spans.
 *
 * @module
 */

import type { PlacedMessage } from "../../../conversation.ts";
import { isFlagged } from "../../../endings.ts";
import type { Finish, Tokens } from "../../../message.ts";
import { type Call, callsOf } from "../calls.ts";
import type { PlacedRecord, Span } from "../trace.ts";
import { lastAttemptStarts } from "./gateway-attempts.ts";
import { InferredRoles } from "./inferred-roles.ts";
import { laterEndsOf } from "./span-ends.ts";
import { toolLayerComparison } from "./tool-layers.ts";
import { failedSpanAround, lastStepsOfFailures } from "./unmarked-failures.ts";
import { hasPart } from "./wording.ts";

export type Place = Omit<PlacedMessage, "role" | "parts">;

/** One call of a model, a tool or a retriever. */
export interface Operation {
  readonly layers: Call<Span>;
  /** The layer that counts. */
  readonly span: Span;
  readonly startNs: bigint;
  readonly error: string | undefined;
  /** Set if the span is that of an agent or a plain function which a model has called as a tool. */
  readonly calledAs?: string;
}

/** The spans above a span that decide for whom it works. Of each kind it is the nearest. */
export interface Surroundings {
  readonly tool?: Operation | undefined;
  /** A guardrail, an evaluator, a retriever or a reranker. Its model calls are never the chat. */
  readonly helper?: Span | undefined;
  readonly agent?: Span | undefined;
}

export const unexplained = "The call failed.";
const helperKinds: ReadonlySet<string> = new Set(["guardrail", "evaluator", "retriever", "reranker"]);

export class SpanTree {
  /** Parents come first. */
  readonly spans: readonly Span[];
  /** In the order of their starts. */
  readonly operations: readonly Operation[];
  readonly roles: InferredRoles;
  /** By span, the surroundings of its children. */
  readonly #within = new Map<Span | undefined, Surroundings>();
  #recordingScopes: ReadonlySet<string | undefined> | undefined;
  #laterEnds: ReadonlyMap<Span, bigint> | undefined;

  constructor(spans: readonly Span[]) {
    this.spans = spans;
    this.roles = new InferredRoles(spans);
    const lastSteps = lastStepsOfFailures(spans);
    const calls = callsOf(spans, toolLayerComparison());
    const starts = lastAttemptStarts(calls);
    this.operations = calls
      .map((layers) => {
        const operation = operationOf(layers, failedSpanAround(layers, lastSteps));
        const startNs = starts.get(layers);
        return startNs === undefined ? operation : { ...operation, startNs };
      })
      .toSorted(byStart);
    const bySpan = new Map(this.operations.flatMap((each) => each.layers.map((layer) => [layer, each])));
    for (const span of spans) {
      const around = this.around(span);
      if (span.kind === "tool") this.#within.set(span, { tool: bySpan.get(span) });
      else if (helperKinds.has(span.kind)) this.#within.set(span, { ...around, helper: span });
      else this.#within.set(span, span.kind === "agent" ? { ...around, agent: span } : around);
    }
  }

  around({ parent }: Span): Surroundings {
    return this.#within.get(parent) ?? {};
  }

  /** One layer may be within another, or in a trace of its own. */
  aroundOperation(operation: Operation): Surroundings {
    const all = operation.layers.map((layer) => this.around(layer)).filter(({ tool }) => tool !== operation);
    return all.find(({ tool, helper }) => tool ?? helper) ?? all.find(({ agent }) => agent) ?? {};
  }

  /** True if an instrumentation of the call has recorded the answer of any call. */
  recordsAnswers({ layers }: Operation): boolean {
    const scopes = (this.#recordingScopes ??= new Set(
      this.spans
        .filter(
          ({ kind, contents }) =>
            kind === "llm" && contents.output.messages.some((each) => hasPart(each, "text")),
        )
        .map((span) => span.instrumentation.name),
    ));
    return layers.some(({ instrumentation }) => scopes.has(instrumentation.name));
  }

  /** Returns the end of the span, or that of something within it which only seems later. */
  endOf(span: Span): bigint {
    return (this.#laterEnds ??= laterEndsOf(this.spans)).get(span) ?? span.endNs;
  }

  /** True if the span has no parent in this conversation. */
  isRoot({ parent }: Span): boolean {
    return !this.#within.has(parent);
  }
}

/** `failedAround` has the error of a call that has none of its own. */
export function operationOf(layers: Call<Span>, failedAround?: Span): Operation {
  const [span] = layers;
  const error = layers.some(({ isError }) => isError)
    ? errorOf(layers)
    : failedAround && errorOf([failedAround]);
  const request =
    span.half?.side === "outcome" ? layers.find(({ half }) => half?.side === "request") : undefined;
  return { layers, span, startNs: (request ?? span).startNs, error };
}

export function byStart(one: { readonly startNs: bigint }, other: { readonly startNs: bigint }): number {
  return Number(one.startNs - other.startNs);
}

export function errorOf(layers: readonly Span[]): string {
  const told = layers
    .flatMap(({ contents }) => contents.failures)
    .map(({ message }) => message.split("Traceback (most recent call last)", 1)[0]);
  return told.find(Boolean) ?? firstOf(layers, ({ contents }) => contents.errorType) ?? unexplained;
}

export function firstOf<Item, Fact>(
  items: readonly Item[],
  factOf: (item: Item) => Fact | undefined,
): Fact | undefined {
  for (const item of items) {
    const fact = factOf(item);
    if (fact !== undefined) return fact;
  }
  return undefined;
}

/** One layer may know no more than `stop` of a refusal. */
export function finishOf({ layers }: Pick<Operation, "layers">): Finish | undefined {
  const finishes = layers.flatMap(({ finish, contents }) => [finish, contents.finish]);
  return finishes.includes("refused") ? "refused" : (finishes.find(isFlagged) ?? finishes.find(Boolean));
}

/** Each detail comes from the first layer that has it. */
export function tokensOf({ span: { tokens }, layers }: Operation): Tokens | undefined {
  const detail = <Name extends keyof Tokens>(name: Name): Tokens[Name] | undefined =>
    firstOf(layers, (layer) => layer.tokens?.[name] || undefined) ?? tokens?.[name];
  return (
    tokens && {
      ...tokens,
      cached: detail("cached"),
      cacheWritten: detail("cacheWritten"),
      reasoning: detail("reasoning"),
      extras: detail("extras"),
      provider: detail("provider"),
      tier: detail("tier"),
      isBilled: detail("isBilled"),
    }
  );
}

/** Returns the entries of the layers, and the start of the first. */
export function placeOf(layers: Call<Span>): Place {
  const { contextId, sequence, startNs } = layers[0];
  const sequences: bigint[] = [];
  const add = (record: PlacedRecord): void => {
    if (record.contextId !== contextId) return;
    sequences.push(record.sequence);
    for (const further of record.alsoIn ?? []) sequences.push(further);
  };
  for (const span of layers) {
    add(span);
    for (const log of span.logs) if (log.evaluations === undefined) add(log);
  }
  const alsoIn = sequences.slice(1);
  return { contextId, sequence, alsoIn: alsoIn.length > 0 ? alsoIn : undefined, timeNs: startNs };
}

/** Returns the time and the duration of an operation's outcome. */
export function endOf({
  startNs,
  endNs,
}: Pick<Span, "startNs" | "endNs">): Pick<Place, "timeNs" | "durationMs"> {
  return endNs > startNs
    ? { timeNs: endNs, durationMs: Number((endNs - startNs) / 1000n) / 1000 }
    : { timeNs: startNs };
}
