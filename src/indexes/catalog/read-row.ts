/**
 * Reads the row of a context from its entries.
 *
 * @module
 */

import { tracedAgentsOf, tracedSendersOf } from "../../readers/agents.ts";
import { outlineOf } from "../../readers/conversation-users.ts";
import type { Conversation } from "../../readers/conversation.ts";
import { spansOfConversation } from "../../readers/formats/otel/messages.ts";
import { copyOfData } from "../../readers/formats/otel/plain-data.ts";
import { readRest } from "../../readers/resuming/read-rest.ts";
import { type ClosedTurns, noClosedTurns, type ResumePoint } from "../../readers/resuming/resume-point.ts";
import { type Findings, firstResumePoint, resumed } from "../../readers/resuming/resumed-row.ts";
import { openFeedbackOf } from "../../readers/resuming/turn-feedback.ts";
import { type Reading, readLean, type StartCause } from "../../readers/shared-reading.ts";
import type { ReadingCall } from "../../readers/ledger-port.ts";
import {
  identify,
  membersOfKnown,
  ownerFinder,
  ownsMembers,
  sampleOf,
  unlessDenied,
} from "../../readers/members.ts";
import { noUser } from "../../readers/message.ts";
import { historyMarksOf } from "../../readers/overlaps/history-marks.ts";
import { type Step, stepsOf } from "../../readers/steps.ts";
import { LedgerError } from "../../core/errors.ts";
import { mayOwnFeedback, withFeedback } from "../../readers/feedback/read.ts";
import { conversationSteps } from "../../readers/rows/step-rows.ts";
import { userValueOf } from "../../readers/rows/step-values.ts";
import { isStoreContext } from "./labels.ts";
import { emptyLine, lineOf } from "./line.ts";
import { RowPort } from "./row-port.ts";
import { type ListedRow, noRelatives, type Row, type RowGap } from "../../readers/rows/row.ts";
import { type ReadingTask, runTask } from "../../readers/threads/reading-task.ts";

export interface RowReading {
  /** Of the kind `part` unless the context is the main one of a conversation. It has no relatives yet. */
  readonly row: ListedRow;
  /** True if no other member can be a conversation of its own. */
  readonly ownsMembers: boolean;
  /** True for a store with entries. It keeps a row, by whose keys an erasure finds it. */
  readonly isStore?: boolean;
  /** Set if a conversation was read from its first entry. */
  readonly startCause?: StartCause | undefined;
}

/** A row with what it was made of. */
interface MadeRow {
  readonly row: ListedRow;
  /** With its feedback. */
  readonly conversation: Conversation;
  readonly steps: readonly Step[];
}

/** So many intact entries without a message show that a damaged context is no conversation. */
const convincingEntries = 8;

const undecodable: RowGap = { cause: "undecodable", text: "its entries cannot be decoded" };

export const rowTask: ReadingTask<string, Promise<RowReading>> = {
  name: "row",
  keepsState: true,
  run: readRowHere,
};

/**
 * A fault of the conversation becomes the row's gap, and the row has all that can still be read. Rejects with any other failure,
 * such as that of the store.
 */
export function readRow(call: ReadingCall, id: string): Promise<RowReading> {
  return runTask(rowTask, call, id, id);
}

/** As `readRow`, on this thread. */
export async function readRowHere(call: ReadingCall, id: string): Promise<RowReading> {
  using port = new RowPort(call);
  try {
    const read = await unlessUndecodable(readEntries(port, id));
    const reading = read ?? alone(withGap(emptyRow("conversation", id), undecodable));
    const row = await completed(port, reading.row);
    const isStore = isStoreContext(id) && (await sampleOf(port, id)).length > 0;
    call.signal?.throwIfAborted();
    const probed = [...port.probed.difference(new Set(row.members))];
    const texts = {
      line: row.line,
      users: row.users,
      members: row.members,
      probed,
      listed: [...port.listed],
      ...(port.services.size > 0 && { services: [...port.services] }),
    };
    // A text may be a slice that keeps its whole payload in memory.
    const own = call.copiesResult === true ? texts : copyOfData(texts);
    const isOwner = reading.ownsMembers && row.gap === undefined;
    return { ...reading, row: { ...row, ...own }, ownsMembers: isOwner, isStore };
  } catch (error) {
    call.signal?.throwIfAborted();
    throw error;
  }
}

/** Returns the reading of a context that is erased as a whole. */
export function erasedRow(id: string): RowReading {
  return alone(emptyRow("part", id));
}

export function emptyRow(kind: Row["kind"], id: string): ListedRow {
  const line = emptyLine(id);
  const lists = { users: [], members: [id], probed: [], listed: [], steps: [], notices: [] };
  return { kind, id, source: undefined, ...lists, ...noRelatives, line };
}

async function readEntries(port: RowPort, id: string): Promise<RowReading> {
  const point = port.takeUp(id);
  if (point === undefined) return await readWithReaders(port, id);
  const outcome = (await unlessUndecodable(readFromPoint(port, point))) ?? "irregular";
  if (typeof outcome === "object") return outcome;
  port.giveUp(point);
  const reading = await readWithReaders(port, id);
  return { ...reading, startCause: reading.startCause && outcome };
}

async function readFromPoint(port: RowPort, point: ResumePoint): Promise<RowReading | StartCause> {
  const rest = await readRest(port, point, port.takeDecoded(point));
  if (typeof rest === "string") return rest;
  const open = { ...(await rowOf(port, rest.conversation, rest, point.closed)), ends: rest.progress.ends };
  // Only its marker can make a plain trace differ from the others.
  const isOwner = open.conversation.members.some(mayOwnFeedback)
    ? await ownsMembers(port.outlines(), open.conversation)
    : point.ownsMembers;
  if (isOwner !== point.ownsMembers) return "irregular";
  const next = resumed(point, open, await findingsOf(port, open.row, isOwner));
  if (next === undefined || port.hasSkippedEntries || port.hasLookedBeyond(next.row.members))
    return "irregular";
  port.keep(next.point, { decoded: rest.progress.decoded(next.point.openTraces) });
  return { row: next.row, ownsMembers: isOwner };
}

async function readWithReaders(port: RowPort, id: string): Promise<RowReading> {
  const lean = await readLean(port, id, { cutsAtLimit: true });
  const { conversation, reads, ends, startCause } = lean;
  if (reads.excess !== undefined) {
    const text = `${reads.excess}, and only its beginning was read`;
    const row = withGap(await beginningOf(port, id, lean), { cause: "too-large", text });
    return { ...alone(row), startCause };
  }
  if (conversation === undefined) return alone(emptyRow("part", id));
  const made = await rowOf(port, conversation, lean);
  const isOwner = await ownsMembers(port.outlines(reads), conversation);
  const point = ends && firstResumePoint({ ...made, ends }, await findingsOf(port, made.row, isOwner));
  // Readers that were kept before may be those of somebody who has the conversation open.
  if (point !== undefined && !port.hasLookedBeyond(made.row.members))
    port.keep(point, { replacesReaders: startCause !== undefined });
  return { row: made.row, ownsMembers: isOwner, startCause };
}

async function findingsOf(port: RowPort, { source }: Row, isOwner: boolean): Promise<Findings> {
  return {
    namesVersion: source === "otel" ? (await port.attributeNames()).version : 0,
    services: [...port.services],
    ownsMembers: isOwner,
  };
}

async function rowOf(
  port: RowPort,
  read: Conversation,
  { reads, traces }: Reading,
  closed: ClosedTurns = noClosedTurns,
): Promise<MadeRow> {
  // Of a shared trace, only the feedback needs the spans of other conversations.
  const own = read.source === "otel" &&
    traces !== undefined && { spans: spansOfConversation(read.id, traces) };
  const conversation = { ...read, ...own };
  const { id, source, users, members } = conversation;
  const ownerOf = ownerFinder(() => port.outlines(reads.isCut ? undefined : reads));
  const steps = stepsOf(conversation);
  const options = { acceptsGaps: port.acceptsGaps, earlierOwnerIds: closed.feedbackOwnerIds };
  const rated = { ...(await withFeedback(port, read, options)), ...own };
  const { rows, notices } = await conversationSteps(
    { ...conversation, feedback: openFeedbackOf(rated, closed) },
    { ownerOf },
    port.options.pause,
    steps,
  );
  const row = {
    ...emptyRow("conversation", id),
    source,
    users,
    members: members.map(({ contextId }) => contextId),
    steps: rows,
    agents: tracedAgentsOf(conversation),
    senders: tracedSendersOf(conversation),
    // The marks count steps, so they do not fit a row that leaves some to another service.
    history: rows.length === steps.length ? historyMarksOf(conversation, steps) : undefined,
    notices,
    line: lineOf(rated, steps),
  };
  return { row, conversation: rated, steps };
}

/** The result of a tool call may come after the cut. */
async function beginningOf(port: RowPort, id: string, lean: Reading): Promise<ListedRow> {
  const { conversation } = lean;
  if (conversation === undefined) return emptyRow("conversation", id);
  const { row } = await rowOf(port, conversation, lean);
  return { ...row, steps: row.steps.filter(({ status }) => status !== "pending") };
}

/** Gives a row with a gap what its reading has missed, and notes damage. */
async function completed(port: RowPort, read: ListedRow): Promise<ListedRow> {
  const row = read.gap === undefined ? read : await withOutline(port, read);
  const [damage] = port.damage.values();
  if (damage === undefined || (row.kind === "part" && !(await mayBeConversation(port, row.id)))) return row;
  const damaged = withGap({ ...row, kind: "conversation" }, { cause: "damaged", text: damage.message });
  return await withLastChange(port, damaged);
}

/** The conversation of a damaged member has the gap. */
async function mayBeConversation(port: RowPort, id: string): Promise<boolean> {
  if (!port.damage.has(id) || (await sampleOf(port, id)).length >= convincingEntries) return false;
  return (await unlessUndecodable(identify(port.outlines(), id))) === undefined;
}

/** Finds the source, the members and the users without keeping any messages. */
async function withOutline(port: RowPort, row: ListedRow): Promise<ListedRow> {
  const { id } = row;
  port.release();
  const identity = await unlessUndecodable(identify(port.outlines(), id));
  if (identity === undefined) return await withLastChange(port, row);
  if (identity.id !== id) return emptyRow("part", id);
  const { source } = identity;
  const outline = await unlessUndecodable(outlineOf(port.outlines(), identity, port.options));
  const members =
    outline?.members ?? (await unlessUndecodable(membersOfKnown(port.outlines(), identity, port.options)));
  const users = outline?.users ?? row.users;
  const { steps, line } = users.length > Math.max(1, row.users.length) ? withStepUsers(row) : row;
  return await withLastChange(port, {
    ...row,
    source,
    users,
    members: members?.map(({ contextId }) => contextId) ?? row.members,
    steps,
    line: { ...line, summary: { ...line.summary, source, user: users[0] ?? "" } },
  });
}

/** Takes the beginning of a conversation whose rest has further users. Its steps and words are not theirs. */
function withStepUsers(row: ListedRow): ListedRow {
  const {
    steps,
    line,
    users: [first = noUser],
  } = row;
  if (line.byUser !== undefined) return row;
  const user = copyOfData(first);
  const { firstQuestion, lastAnswer, lastError, waitsFor } = line.summary;
  const isOneUsers = steps[0]?.user === undefined;
  return {
    ...row,
    steps: steps.map((step) => ({ ...step, user: step.user ?? userValueOf(user) })),
    line: { ...line, byUser: isOneUsers ? [{ user, firstQuestion, lastAnswer, lastError, waitsFor }] : [] },
  };
}

async function withLastChange(port: RowPort, row: ListedRow): Promise<ListedRow> {
  let { updatedAtNs } = row.line.summary;
  for (const contextId of row.members) {
    const timeNs = (await unlessDenied(port.updatedAtNs(contextId))) ?? 0n;
    if (timeNs > updatedAtNs) updatedAtNs = timeNs;
  }
  return { ...row, line: { ...row.line, summary: { ...row.line.summary, updatedAtNs } } };
}

function withGap(row: ListedRow, gap: RowGap): ListedRow {
  const { summary } = row.line;
  const problem = [gap.text, summary.problem].filter(Boolean).join("; ");
  return { ...row, gap, line: { ...row.line, summary: { ...summary, problem } } };
}

function alone(row: ListedRow): RowReading {
  return { row, ownsMembers: false };
}

async function unlessUndecodable<Result>(read: Promise<Result>): Promise<Result | undefined> {
  try {
    return await read;
  } catch (error) {
    if (error instanceof LedgerError) throw error;
    return undefined;
  }
}
