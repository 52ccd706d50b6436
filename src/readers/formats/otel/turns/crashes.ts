/**
 * Finds the failures of whole turns. An exception marks each span that it passes, and counts once.
 *
 * @module
 */

import { isCancellation } from "../../response/failure-texts.ts";
import type { Span } from "../trace.ts";
import type { MainLine } from "./main-line.ts";
import { errorOf, type Operation, type SpanTree } from "./operations.ts";
import type { Run } from "./runs.ts";
import { hasPart } from "./wording.ts";

/** What has happened below a span. */
interface Outcome {
  /** Of any operation or crash. */
  readonly lastStartNs: bigint;
  readonly lastFailure: Ending | undefined;
  /** The last failure that is no cancellation. It cancels the calls that run beside it. */
  readonly lastCause: Ending | undefined;
}

type Ending = Pick<Operation, "span" | "error">;

/** Returns the failed roots and runs whose error is not that of a call or a run within them. */
export function crashesOf(tree: SpanTree, runs: ReadonlyMap<Span, Run>, lines: readonly MainLine[]): Span[] {
  // Some frameworks mark only the step that has ended a run, as when a guardrail trips.
  const unanswered = new Set<Run | undefined>(lines.filter(isUnanswered).map(({ run }) => run));
  const operations = new Map(tree.operations.flatMap((each) => each.layers.map((layer) => [layer, each])));
  const frameworkRoots = frameworkRootsOf(tree);
  const mayHaveAsked = askingTestOf(tree, lines);
  const outcomes = new Map<Span | undefined, Outcome>();
  // An exception may also keep the spans that it passes from being sent. What is within them is still below the root.
  const roots = new Map(
    tree.spans.filter(({ parentId }) => parentId === "").map((root) => [root.traceId, root]),
  );
  const crashes: Span[] = [];
  for (const span of tree.spans.toReversed()) {
    let outcome = outcomes.get(span);
    let own: Ending | undefined = operations.get(span);
    // A web request that has nothing to do with a chat is no turn, and neither is a span whose parent is still to come.
    const isRequest =
      tree.isRoot(span) &&
      (outcome !== undefined ||
        ((span.parentId === "" ? span.conversation : span.named) !== undefined && mayHaveAsked(span)));
    const isLastStep =
      span.kind !== "other" && unanswered.has(runs.get(span)) && tree.around(span).tool === undefined;
    const isTurn = isRequest || isLastStep || runs.get(span)?.span === span || frameworkRoots.has(span);
    if (own === undefined && span.isError && isTurn && !isExplained(span, outcome)) {
      crashes.push(span);
      own = { span, error: errorOf([span]) };
    }
    if (own !== undefined)
      outcome = joined(outcome, {
        lastStartNs: own.span.startNs,
        lastFailure: own.error === undefined ? undefined : own,
        lastCause: own.error === undefined || isCancellation(own.error) ? undefined : own,
      });
    const above = span.parent ?? roots.get(span.traceId);
    if (outcome !== undefined) outcomes.set(above, joined(outcomes.get(above), outcome));
  }
  return crashes;
}

/**
 * Returns a test of whether a span without any call may be a turn that has ended early. An application may put the chat's id on all
 * its web requests and queries. Once the chat has an answer, only a request like those around its calls may be a turn.
 */
function askingTestOf({ spans }: SpanTree, lines: readonly MainLine[]): (span: Span) => boolean {
  if (lines.every(({ closing }) => closing.last.error !== undefined)) return () => true;
  const around = new Set(lines.flatMap(({ opening }): (Span | undefined)[] => opening.first.layers));
  const endpoints = new Set<string>();
  let isSubmissionKnown = false;
  for (const span of spans.toReversed()) {
    if (!around.has(span)) continue;
    around.add(span.parent);
    if (span.traffic === undefined) continue;
    endpoints.add(span.traffic.endpoint);
    isSubmissionKnown ||= span.traffic.isSubmission;
  }
  return ({ traffic }) => {
    if (traffic === undefined || endpoints.has(traffic.endpoint)) return true;
    // With a queue, a separate stream for answers or a tracer that loses the context, the question's request is not around the calls.
    return traffic.isSubmission && !(isSubmissionKnown && traffic.hasTarget);
  };
}

function isUnanswered({ run, exchanges }: MainLine): boolean {
  const answer = exchanges.at(-1)?.last.answer;
  return run.answer === undefined && (answer === undefined || hasPart(answer, "call"));
}

/** Returns the outermost agents and chains. The failure of one within a tool is the tool's. */
function frameworkRootsOf({ spans }: SpanTree): Set<Span> {
  const roots = new Set<Span>();
  const covered = new Set<Span | undefined>();
  for (const span of spans) {
    const isFramework = span.kind === "agent" || span.kind === "chain";
    if (isFramework && !covered.has(span.parent)) roots.add(span);
    if (isFramework || span.kind === "tool" || covered.has(span.parent)) covered.add(span);
  }
  return roots;
}

/** A failure after which the turn went on explains a crash only if it has the same words. */
function isExplained(span: Span, outcome: Outcome | undefined): boolean {
  if (outcome?.lastFailure?.error === undefined) return false;
  const [inner, outer] = [outcome.lastFailure.error, errorOf([span])];
  const isRepeated = (error: string | undefined): boolean =>
    error !== undefined && (outer.includes(error) || error.includes(outer));
  const { failures, errorType } = span.contents;
  // A timeout cancels the calls within it.
  if (isCancellation(inner) && (failures.length > 0 || errorType !== undefined))
    return isCancellation(outer) || isRepeated(outcome.lastCause?.error);
  const wentOn = outcome.lastStartNs > outcome.lastFailure.span.endNs;
  return !wentOn || isRepeated(inner);
}

function joined(one: Outcome | undefined, other: Outcome): Outcome {
  const later = (first: Ending | undefined, second: Ending | undefined): Ending | undefined =>
    second === undefined || (first !== undefined && first.span.endNs > second.span.endNs) ? first : second;
  return {
    lastStartNs:
      one !== undefined && one.lastStartNs > other.lastStartNs ? one.lastStartNs : other.lastStartNs,
    lastFailure: later(one?.lastFailure, other.lastFailure),
    lastCause: later(one?.lastCause, other.lastCause),
  };
}
