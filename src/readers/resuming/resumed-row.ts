/**
 * Joins the row of the turns after a resume point with the closed ones, and makes the next point. A whole reading has no closed turns.
 *
 * @module
 */

import { shares } from "../../core/memory-shares.ts";
import { type NamingSpan, tracedAgentsOf } from "../agents.ts";
import type { Conversation } from "../conversation.ts";
import { mayOwnFeedback } from "../feedback/read.ts";
import { isSameData, sizeOfData } from "../formats/otel/plain-data.ts";
import type { Message } from "../message.ts";
import type { LastEntry } from "../read-progress.ts";
import type { ListedRow } from "../rows/row.ts";
import type { StepRow } from "../rows/step-rows.ts";
import type { Step } from "../steps.ts";
import { isSaid, latestOf, otherTimesOf, ownTimesOf, summaryOfSteps, timeMsOf } from "../summary.ts";
import { digestOf, hashOf, idDigestsOf } from "./digests.ts";
import { type PlainTurn, plainTurnsOf } from "./plain-turns.ts";
import { type ClosedTurns, noClosedTurns, type ResumePoint } from "./resume-point.ts";
import { feedbackByTurn } from "./turn-feedback.ts";

/** The turns after the closed ones. */
export interface OpenTurns {
  readonly conversation: Conversation;
  readonly ends: ReadonlyMap<string, LastEntry>;
  readonly steps: readonly Step[];
  /** Of these turns alone. */
  readonly row: ListedRow;
}

/** What the reading has found out beside its row. */
export type Findings = Pick<ResumePoint, "namesVersion" | "services" | "ownsMembers">;

export interface Resumed {
  readonly row: ListedRow;
  readonly point: ResumePoint;
}

/** The turns that a reading closes, with their steps and the keys of their feedback. */
interface Closing {
  readonly turns: readonly PlainTurn[];
  readonly rows: readonly StepRow[];
  readonly feedback: readonly string[];
}

/** Takes all turns. Returns undefined unless they are plain, and one is answered. */
export function firstResumePoint(open: OpenTurns, findings: Findings): ResumePoint | undefined {
  return pointAfter({ closed: noClosedTurns, claims: new Map() }, open, open.row, findings);
}

/** Returns undefined unless the turns are plain, and the first is read as it was when the earlier ones were known. */
export function resumed(point: ResumePoint, open: OpenTurns, findings: Findings): Resumed | undefined {
  const [overlap = []] = byTurn(open.row.steps);
  if (
    traitsOf(open.row, open.conversation) !== point.traits ||
    !isSameData(overlap.map(withoutFeedback), point.overlap)
  )
    return undefined;
  const row = joinedRow(point, open);
  const next = pointAfter(point, open, row, findings);
  return next && { row, point: next };
}

function joinedRow({ id, closed, firstQuestion, updatedAtNs }: ResumePoint, open: OpenTurns): ListedRow {
  const { conversation } = open;
  const steps = [...closed.steps, ...open.row.steps];
  const otherTimesMs = otherTimesOf(
    [...closed.otherTimesMs, ...open.row.line.otherTimesMs],
    steps.map(({ timeMs }) => timeMs),
  );
  const line = { ...open.row.line, otherTimesMs };
  const agents = tracedAgentsOf({
    ...conversation,
    spans: [...closed.namingSpans, ...(conversation.spans ?? [])],
  });
  const costs = [...closed.costs, ...costsOf(open.steps)];
  const summary = {
    ...summaryOfSteps(line.summary, { steps, spent: steps, timesMs: ownTimesOf([line], steps) }),
    cost: costs.length === 0 ? undefined : costs.reduce((total, cost) => total + cost),
    firstQuestion,
    updatedAtNs: latestOf([updatedAtNs, line.summary.updatedAtNs]),
  };
  const allMembers = [id, ...closed.traces.keys(), ...open.row.members.slice(1)];
  return { ...open.row, members: allMembers, steps, agents, line: { ...line, summary } };
}

/** `row` is that of all turns. */
function pointAfter(
  { closed: before, claims: earlierClaims }: Pick<ResumePoint, "closed" | "claims">,
  open: OpenTurns,
  row: ListedRow,
  findings: Findings,
): ResumePoint | undefined {
  const { id, source, users } = open.conversation;
  const turns = plainTurnsOf(open.conversation, before.end) ?? [];
  const stepsByTurn = byTurn(open.row.steps);
  // The question of a failed turn looks like a part of the next one, unless both are read.
  const overlapAt = turns.findLastIndex(
    ({ isAnswered }, at) => isAnswered && turns[at - 1]?.isAnswered !== false,
  );
  const [overlap, last] = [stepsByTurn[overlapAt]?.map(withoutFeedback), open.ends.get(id)];
  if (overlap === undefined || last === undefined || stepsByTurn.length !== turns.length) return undefined;
  const feedback = feedbackByTurn(open.conversation, turns, open.steps, before);
  const claims = joinedClaims(earlierClaims, open.conversation);
  if (feedback === undefined || claims === undefined) return undefined;
  const closed = withTurns(before, open, {
    turns: turns.slice(0, overlapAt),
    rows: stepsByTurn.slice(0, overlapAt).flat(),
    feedback: feedback.slice(0, overlapAt).flat(),
  });
  // A whole reading of a larger conversation may be abridged or cut.
  if (closed.bytes > shares.smallReadBytes / 4) return undefined;
  const { firstQuestion, updatedAtNs } = row.line.summary;
  const openTraces = open.row.members.slice(1 + overlapAt);
  const rest = { id, source, users, overlap, openTraces, last, firstQuestion, updatedAtNs };
  // A text may be a slice that keeps its whole payload in memory.
  return {
    ...structuredClone({ ...rest, ...findings, traits: traitsOf(row, open.conversation) }),
    closed,
    claims,
  };
}

function withTurns(
  before: ClosedTurns,
  { conversation, ends, steps }: OpenTurns,
  { turns, rows, feedback }: Closing,
): ClosedTurns {
  const { source, members, spans = [], evaluations = [] } = conversation;
  const end = turns.at(-1)?.end;
  if (end === undefined) return before;
  const messages = turns.flatMap((turn) => turn.messages);
  const traceIds = new Set((source === "otel" ? turns : []).map(({ contextId }) => contextId));
  const isClosing = ({ contextId }: { readonly contextId: string }): boolean => traceIds.has(contextId);
  const added = structuredClone({
    rows,
    feedback,
    traces: [...traceIds].flatMap((contextId): [string, LastEntry][] => {
      const last = ends.get(contextId);
      return last === undefined ? [] : [[contextId, last]];
    }),
    namingSpans: distinctNames([...before.namingSpans, ...spans.filter(isClosing)]),
    ownerIds: members
      .filter(isClosing)
      .filter(mayOwnFeedback)
      .map(({ contextId }) => contextId),
    evaluations: evaluations.filter(isClosing).map((item) => ({ ...item, note: undefined })),
  });
  const saidMs = messages.filter(isSaid).map(timeMsOf);
  return {
    end,
    traces: new Map([...before.traces, ...added.traces]),
    steps: [...before.steps, ...added.rows],
    costs: [...before.costs, ...costsOf(steps.slice(0, rows.length))],
    otherTimesMs: [
      ...before.otherTimesMs,
      ...otherTimesOf(
        saidMs,
        rows.map(({ timeMs }) => timeMs),
      ),
    ],
    namingSpans: added.namingSpans,
    feedback: before.feedback.union(new Set(added.feedback)),
    feedbackOwnerIds: [...before.feedbackOwnerIds, ...added.ownerIds],
    evaluations: [...before.evaluations, ...added.evaluations],
    digests: [
      ...before.digests,
      ...(source === "otel" ? [] : messages.filter(isInState).map(digestOf)),
      ...messages.flatMap(idDigestsOf),
    ],
    bytes: before.bytes + sizeOfData(messages),
  };
}

/** False for the failure of a run, and for the messages of a subagent. */
function isInState({ messageId, agent }: Message): boolean {
  return messageId !== undefined && agent === undefined;
}

function distinctNames(spans: readonly NamingSpan[]): NamingSpan[] {
  const byNames = new Map<string, NamingSpan>();
  for (const { contextId, conversation, service, project, agentName } of spans)
    byNames.getOrInsert(JSON.stringify([conversation, project, agentName]), {
      contextId,
      conversation,
      service,
      project,
      agentName,
    });
  return [...byNames.values()];
}

/** Returns undefined if two contradict each other. */
function joinedClaims(
  earlier: ResumePoint["claims"],
  { claims = [] }: Conversation,
): ResumePoint["claims"] | undefined {
  const all = new Map(earlier);
  return claims.every(([subject, isTrue]) => all.getOrInsert(hashOf(subject), isTrue) === isTrue)
    ? all
    : undefined;
}

/** Feedback comes after the answer. */
function withoutFeedback(step: StepRow): StepRow {
  return { ...step, feedback: undefined };
}

function byTurn(steps: readonly StepRow[]): StepRow[][] {
  const starts = steps.flatMap(({ kind }, at) => (kind === "user" || at === 0 ? at : []));
  return starts.map((start, at) => steps.slice(start, starts[at + 1]));
}

function costsOf(steps: readonly Step[]): number[] {
  return steps.flatMap(({ cost }) => cost ?? []);
}

function traitsOf({ senders, notices, line }: ListedRow, { lessons = [] }: Conversation): string {
  return JSON.stringify([senders, notices, line.summary.problem, lessons.toSorted()]);
}
