/**
 * Finds the spans of each turn, and joins their labels.
 *
 * @module
 */

import type { Labels } from "../../../../core/labels.ts";
import { joinedLabels } from "../../../../core/label-list.ts";
import { LabelPool } from "../../../labels/label-pool.ts";
import type { Span } from "../trace.ts";
import type { Turn } from "./chat.ts";
import type { Outline } from "./outline.ts";
import type { Event } from "./timeline.ts";

/** The spans of a turn's events. */
export type TurnSpans = Span[];

/** In a trace with several turns, a span has the labels of so many ancestors. */
const ancestorsMax = 64;

export class TracedTurns {
  readonly #spansOfTraces: ReadonlyMap<string, readonly Span[]>;
  readonly #spans: ReadonlySet<Span>;
  /** The traces of requests that have failed before they reached the chat's model. Each is a turn. */
  readonly #earlyFailures: Set<string>;
  readonly #byTurn = new Map<Turn | undefined, TurnSpans>();
  /** The turns that have an event in each trace, in order. */
  readonly #byTrace = new Map<string, TurnSpans[]>();
  readonly #labels = new Map<TurnSpans, Labels | undefined>();
  readonly #pool = new LabelPool();
  #latest: TurnSpans = [];

  constructor({ tree, purposes }: Outline) {
    this.#spans = new Set(tree.spans);
    this.#spansOfTraces = Map.groupBy(tree.spans, ({ traceId }) => traceId);
    const failed = tree.spans.filter(
      (span) => span.isError && tree.isRoot(span) && span.kind !== "llm" && span.kind !== "tool",
    );
    this.#earlyFailures = new Set(failed.map(({ traceId }) => traceId));
    for (const { call, turn } of purposes)
      if (turn !== undefined) this.#earlyFailures.delete(call.span.traceId);
  }

  /** Takes the events in order. Returns the turn of this one. */
  add(event: Event): TurnSpans {
    const spans = spansOf(event);
    const turn = event.kind === "turn start" ? this.#start(event.turn) : this.#turnOf(event);
    for (const span of spans) {
      turn.push(span);
      const turns = this.#byTrace.getOrInsertComputed(span.traceId, () => []);
      if (turns.at(-1) !== turn) turns.push(turn);
    }
    return turn;
  }

  /** Requires that all events are added. */
  labelsOf(turn: TurnSpans): Labels | undefined {
    return this.#labels.getOrInsertComputed(turn, () =>
      this.#pool.shared(labelsOfSpans(this.#allSpansOf(turn))),
    );
  }

  /** A turn without a question, in the trace of the turn before, is the answer of a further agent. */
  #start(turn: Turn): TurnSpans {
    const isContinued =
      turn.question === undefined &&
      this.#byTrace.get(turn.opening.first.span.traceId)?.at(-1) === this.#latest;
    if (!isContinued) this.#latest = [];
    this.#byTurn.set(turn, this.#latest);
    return this.#latest;
  }

  #turnOf(event: Exclude<Event, { kind: "turn start" }>): TurnSpans {
    const { traceId } = event.span;
    const turn =
      event.kind === "model" ? event.purpose.turn : event.kind === "turn end" ? event.turn : undefined;
    const known = this.#byTurn.get(turn) ?? this.#byTrace.get(traceId)?.at(-1);
    return known ?? (this.#earlyFailures.has(traceId) || event.kind === "crash" ? [] : this.#latest);
  }

  /** Parents come first. */
  #allSpansOf(turn: TurnSpans): Span[] {
    const all = new Set<Span>();
    for (const span of turn) {
      if (all.has(span)) continue;
      const isOnlyTurn = this.#byTrace.get(span.traceId)?.length === 1;
      const related = isOnlyTurn ? this.#spansOfTraces.get(span.traceId) : this.#withAncestors(span, all);
      for (const each of related ?? []) all.add(each);
    }
    return [...all];
  }

  #withAncestors(span: Span, known: ReadonlySet<Span>): Span[] {
    const line: Span[] = [];
    let next: Span | undefined = span;
    for (
      ;
      next && this.#spans.has(next) && !known.has(next) && line.length <= ancestorsMax;
      next = next.parent
    )
      line.push(next);
    return line.reverse();
  }
}

/** Takes parents first. The service that names the conversation comes before a gateway in front of it, and before those that it calls. */
export function labelsOfSpans(spans: readonly Span[]): Labels | undefined {
  const own =
    spans.find(({ named }) => named !== undefined) ?? spans.find(({ kind }) => kind !== "other") ?? spans[0];
  const lists = [true, false].flatMap((isOwn) => {
    const all = spans
      .filter(({ service }) => (service === own?.service) === isOwn)
      .map(({ labels }) => labels);
    return (["ofAttributes", "ofResource", "ofMetadata"] as const).flatMap((source) =>
      all.map((labels) => labels?.[source]),
    );
  });
  return joinedLabels(lists);
}

function spansOf(event: Event): readonly Span[] {
  if (event.kind === "turn start") return event.turn.opening.first.layers;
  if (event.kind === "model") return event.purpose.call.layers;
  return "operation" in event ? event.operation.layers : [event.span];
}
