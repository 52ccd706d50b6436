/**
 * Puts the events of a conversation in order. What runs within a tool stays together, between the tool's start and its result.
 *
 * @module
 */

import type { Span } from "../trace.ts";
import type { Turn } from "./chat.ts";
import type { ModelCall } from "./model-calls.ts";
import { byStart, type Operation } from "./operations.ts";
import type { Outline, Purpose } from "./outline.ts";
import { earliestEndOf, latestEndOf } from "./span-ends.ts";
import { toolsBesideAgents } from "./tools-beside.ts";
import { quotes } from "./wording.ts";

export interface TurnStart {
  readonly kind: "turn start";
  readonly turn: Turn;
  readonly startNs: bigint;
  /** True if nothing happens before the first call of the chat. */
  readonly isImmediate: boolean;
  /** The model calls before it. */
  readonly helpers: readonly ModelCall[];
}

interface Timed {
  readonly startNs: bigint;
  readonly span: Span;
  /** The tool within which it happens. */
  readonly tool?: Operation | undefined;
}

type Happening = Timed &
  (
    | { readonly kind: "model"; readonly purpose: Purpose }
    | { readonly kind: "tool start" | "tool end" | "embedding" | "retrieval"; readonly operation: Operation }
    | { readonly kind: "turn end"; readonly turn: Turn }
    | { readonly kind: "crash" }
  );

export type Event = TurnStart | Happening;

export function* timelineOf(outline: Outline): Generator<Event> {
  const hosts = toolsBesideAgents(outline);
  const byTool = Map.groupBy(
    happeningsOf(outline).toSorted(byStart),
    ({ span, tool }) => hosts.get(outline.tree.around(span).agent) ?? hosts.get(span) ?? tool,
  );
  // Only spans that contradict each other leave a tool that no other leads to.
  for (const top of [undefined, ...byTool.keys()]) {
    const own = byTool.get(top) ?? [];
    byTool.delete(top);
    const stack = (top === undefined ? withTurnStarts(own, outline.turns) : own).toReversed();
    for (let event = stack.pop(); event !== undefined; event = stack.pop()) {
      yield event;
      if (event.kind !== "tool start") continue;
      stack.push({ ...event, kind: "tool end" });
      for (const inner of byTool.get(event.operation)?.toReversed() ?? []) stack.push(inner);
      byTool.delete(event.operation);
    }
  }
}

function happeningsOf({ tree, turns, purposes, delegations, crashes }: Outline): Happening[] {
  const models = purposes.map((purpose): Happening => {
    const { startNs, span, tool } = purpose.call;
    return { kind: "model", purpose, startNs, span, tool };
  });
  const callStarts = new Set([
    ...purposes.flatMap(({ call }) => (call.helper === undefined ? call.startNs : [])),
    ...tree.operations.flatMap(({ span, startNs }) => (span.kind === "tool" ? startNs : [])),
  ]);
  // Documents come before a call of a model or a tool that may have begun just after they were found.
  const foundAt = (span: Span): bigint =>
    callStarts.has(earliestEndOf(span)) ? earliestEndOf(span) : span.endNs;
  const others = [...tree.operations, ...delegations].flatMap((operation): Happening[] => {
    const { span, startNs } = operation;
    if (span.kind === "llm") return [];
    const common = { operation, span, startNs, tool: tree.aroundOperation(operation).tool };
    if (span.kind === "tool" || operation.calledAs !== undefined) return [{ ...common, kind: "tool start" }];
    return [
      span.kind === "embedding"
        ? { ...common, kind: "embedding" }
        : { ...common, kind: "retrieval", startNs: foundAt(span) },
    ];
  });
  const ends = turns.flatMap((turn): Happening[] => {
    const { span } = turn.run;
    return span === undefined
      ? []
      : [{ kind: "turn end", turn, span, startNs: endOfTurn(turn, span, tree.endOf(span)) }];
  });
  // Clocks with milliseconds give equal times to successive spans, of which the earlier has ended by then.
  const calls = [...models, ...others].toSorted((a, b) => Number(a.span.endNs - b.span.endNs));
  return [
    ...calls,
    ...ends,
    ...crashes.map((span): Happening => ({ kind: "crash", span, startNs: tree.endOf(span) })),
  ];
}

/** A turn does not end before a call that has begun during its span, even if that lies beside it. */
function endOfTurn({ exchanges }: Turn, span: Span, spanEndNs: bigint): bigint {
  return exchanges
    .flatMap(({ calls }) => calls)
    .reduce(
      (endNs, { startNs }) => (startNs > endNs && startNs <= latestEndOf(span) ? startNs : endNs),
      spanEndNs,
    );
}

/** A question comes before all that its turn does to prepare the answer. */
function withTurnStarts(happenings: readonly Happening[], turns: readonly Turn[]): Event[] {
  const byFirstCall = new Map(turns.map((turn) => [turn.opening.first, turn]));
  const begunTraces = new Set<string>();
  const events: Event[] = [];
  let sinceChat: Happening[] = [];
  for (const happening of happenings) {
    const purpose = happening.kind === "model" ? happening.purpose : undefined;
    const turn = purpose && byFirstCall.get(purpose.call);
    if (turn !== undefined) {
      const root = turn.run.span ?? happening.span;
      const prepares = (each: Happening): boolean =>
        each.span.startNs >= root.startNs ||
        (each.span.traceId === root.traceId && !begunTraces.has(root.traceId)) ||
        (each.kind === "model" && quotes(each.purpose.call.request, turn.question?.message));
      const from = sinceChat.findIndex(prepares);
      const before = from < 0 ? [] : sinceChat.slice(from);
      const helpers = before.flatMap((each) => (each.kind === "model" ? each.purpose.call : []));
      const startNs = [...before, happening].reduce(
        (min, { span }) => (span.startNs < min ? span.startNs : min),
        happening.startNs,
      );
      const start: TurnStart = {
        kind: "turn start",
        turn,
        startNs,
        isImmediate: before.length === 0,
        helpers,
      };
      events.splice(events.length - before.length, 0, start);
      begunTraces.add(root.traceId);
    }
    events.push(happening);
    if ((turn ?? purpose?.turn) !== undefined || happening.kind === "turn end") sinceChat = [];
    else sinceChat.push(happening);
  }
  return events;
}
