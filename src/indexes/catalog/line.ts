/**
 * The stored form of a conversation's line, and the columns that select and order its row.
 *
 * @module
 */

import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import { BinaryReader, BinaryWriter } from "@bufbuild/protobuf/wire";
import { failsConversation, joinedSummary, latestOf, ownTimesOf, unsigned } from "../../readers/summary.ts";
import { joinedSteps, orderedHalves } from "../../readers/twins/step-pairs.ts";
import { isDuplicate, type OverlapScope, wholeLedger } from "../../readers/overlaps/overlap.ts";
import { isFlagged } from "../../readers/feedback/summary.ts";
import {
  type ConversationSummary,
  ConversationSummarySchema,
} from "../../gen/converge/ledger/v1/conversations_pb.ts";
import { type RowColumns, rowFlags } from "../../record/store/catalog-store.ts";
import { hasUnreadParts, isUndecided } from "./keys.ts";
import { Packer, Unpacker } from "./packing.ts";
import { excerptFields, type Line, type ListedRow, type UserExcerpts } from "../../readers/rows/row.ts";

export { lineOf } from "../../readers/summary.ts";

const flagsOfUnread = rowFlags.failed | rowFlags.waiting | rowFlags.errors | rowFlags.unsure;
const lineBits = { hasTalk: 1, hasChangedFiles: 2, hasUsers: 4, hasSetTitle: 8, mayRun: 16 } as const;

export function emptyLine(id: string): Line {
  return { summary: create(ConversationSummarySchema, { id }), hasTalk: false, unread: "", otherTimesMs: [] };
}

/** Takes a row with its twins, in any order. The summary has the id of the stored half. */
export function summaryOfRows(halves: readonly ListedRow[]): ConversationSummary {
  const lines = orderedHalves(halves).map(({ line }) => line);
  return joinedSummary(lines, halves.length > 1 ? joinedSteps(halves) : []);
}

/**
 * Takes a row and then its twins. The columns cover the whole chat and each half alone, because a caller may be allowed to read
 * only one. A chat with unread parts has the flags of failures and requests, so that a filter can report it.
 */
export function columnsOf(halves: readonly ListedRow[]): RowColumns {
  const joined = summaryOfRows(halves);
  const summaries = [joined, ...halves.map(({ line }) => line.summary)];
  const timesMs = halves.flatMap(({ line, steps }) => ownTimesOf([line], steps));
  const hasGap = halves.some(isUndecided);
  const lastMs = hasGap ? Number.MAX_SAFE_INTEGER : Math.max(...summaries.map(endMsOf));
  const firstMs = hasGap ? 0 : timesMs.reduce((a, b) => Math.min(a, b), lastMs);
  // The row of a list has what the other tellings of its calls add.
  const added = halves.flatMap(({ overlaps = [] }) =>
    overlaps.flatMap(({ additions }) => additions.map(({ copy }) => copy)),
  );
  const addedTokens = added.reduce((sum, { tokens }) => sum + (tokens ? tokens.input + tokens.output : 0), 0);
  const summaryFlags = summaries.reduce(
    (flags, summary) => flags | flagsOfSummary(summary),
    added.some(failsConversation) ? rowFlags.failed : 0,
  );
  const mayHaveErrors =
    added.some(({ status }) => status === "error") ||
    halves.some(({ steps, notices }) => notices.length > 0 || steps.some(({ status }) => status === "error"));
  const isListed =
    joined.id === halves[0]?.id && isWorthListing(halves) && !isListedElsewhere(halves, wholeLedger);
  const isUnsure = summaryFlags !== flagsOfSummary(joined) || joined.endedAtNs === 0n;
  return {
    flags:
      rowFlags.conversation |
      summaryFlags |
      (mayHaveErrors ? rowFlags.errors : 0) |
      (isListed ? 0 : rowFlags.unlisted) |
      (isListed && isUnsure ? rowFlags.unsure : 0) |
      (halves.some(hasUnreadParts) ? flagsOfUnread : 0),
    updatedAtNs: latestOf(summaries.map(({ updatedAtNs }) => updatedAtNs)),
    firstMs,
    lastMs,
    durationMs: Math.max(...summaries.map(({ durationMs = 0 }) => durationMs)),
    tokens: Math.min(
      Math.max(...summaries.map(totalTokensOf)) + Number(unsigned(addedTokens)),
      Number.MAX_SAFE_INTEGER,
    ),
  };
}

export function flagsOfSummary({ failed, waitsFor, feedback }: ConversationSummary): number {
  return (
    (failed ? rowFlags.failed : 0) |
    (waitsFor === "" ? 0 : rowFlags.waiting) |
    (feedback === undefined ? 0 : rowFlags.feedback) |
    (isFlagged(feedback) ? rowFlags.flagged : 0)
  );
}

export function isWorthListing(halves: readonly ListedRow[]): boolean {
  return halves.some(({ line }) => line.hasTalk || line.summary.problem !== "");
}

/** A duplicate with feedback or a title of its own is listed, or no list would have that. */
export function isListedElsewhere(halves: readonly ListedRow[], scope: OverlapScope): boolean {
  const hasAdditions = ({ summary, titleSetAtNs }: Line): boolean =>
    summary.feedback !== undefined || (titleSetAtNs !== undefined && summary.title !== "");
  return halves.every((half) => isDuplicate(half, scope) && !hasAdditions(half.line));
}

export function totalTokensOf({ inputTokens, outputTokens }: ConversationSummary): number {
  return Math.min(Number(inputTokens + outputTokens), Number.MAX_SAFE_INTEGER);
}

/** Each time is stored as its distance from the one before, and the first from the start. */
export function encodeLine({
  summary,
  hasTalk,
  unread,
  otherTimesMs,
  changedFiles,
  byUser,
  titleSetAtNs,
  runsUntilMs,
}: Line): Uint8Array {
  const writer = new BinaryWriter().bytes(toBinary(ConversationSummarySchema, { ...summary, id: "" }));
  writer.uint32(
    (hasTalk ? lineBits.hasTalk : 0) |
      (changedFiles ? lineBits.hasChangedFiles : 0) |
      (byUser ? lineBits.hasUsers : 0) |
      (titleSetAtNs === undefined ? 0 : lineBits.hasSetTitle) |
      (runsUntilMs === undefined ? 0 : lineBits.mayRun),
  );
  writer.string(unread).uint32(otherTimesMs.length);
  let previousMs = startMsOf(summary);
  for (const timeMs of otherTimesMs) {
    writer.sint64(timeMs - previousMs);
    previousMs = timeMs;
  }
  if (changedFiles !== undefined) writer.bytes(packedPaths(changedFiles));
  if (byUser !== undefined) writer.bytes(packedExcerpts(byUser));
  if (titleSetAtNs !== undefined) writer.uint64(titleSetAtNs);
  if (runsUntilMs !== undefined) writer.sint64(runsUntilMs - previousMs);
  return writer.finish();
}

/** Further bytes may follow the line. */
export function decodeLine(id: string, bytes: Uint8Array): Line {
  const reader = new BinaryReader(bytes);
  const summary = fromBinary(ConversationSummarySchema, reader.bytes());
  summary.id = id;
  const bits = reader.uint32();
  const unread = reader.string();
  let timeMs = startMsOf(summary);
  const otherTimesMs = Array.from({ length: reader.uint32() }, () => (timeMs += Number(reader.sint64())));
  const line = { summary, hasTalk: (bits & lineBits.hasTalk) !== 0, unread, otherTimesMs };
  if (bits <= lineBits.hasTalk) return line;
  return {
    ...line,
    ...((bits & lineBits.hasChangedFiles) !== 0 && { changedFiles: new Unpacker(reader.bytes(), 0).ids("") }),
    ...((bits & lineBits.hasUsers) !== 0 && { byUser: unpackedExcerpts(new Unpacker(reader.bytes(), 0)) }),
    ...((bits & lineBits.hasSetTitle) !== 0 && { titleSetAtNs: BigInt(reader.uint64()) }),
    ...((bits & lineBits.mayRun) !== 0 && { runsUntilMs: timeMs + Number(reader.sint64()) }),
  };
}

function packedExcerpts(byUser: readonly UserExcerpts[]): Uint8Array {
  const packer = new Packer();
  packer.varint(byUser.length);
  for (const own of byUser) for (const field of ["user", ...excerptFields] as const) packer.text(own[field]);
  return packer.take();
}

function unpackedExcerpts(unpacker: Unpacker): UserExcerpts[] {
  return Array.from({ length: unpacker.varint() }, () => ({
    user: unpacker.text(),
    firstQuestion: unpacker.text(),
    lastAnswer: unpacker.text(),
    lastError: unpacker.text(),
    waitsFor: unpacker.text(),
  }));
}

/** Like ids, each is stored without the beginning that it shares with the one before. */
function packedPaths(paths: readonly string[]): Uint8Array {
  const packer = new Packer();
  packer.ids(paths, "");
  return packer.take();
}

function startMsOf({ startedAtNs }: ConversationSummary): number {
  return Number(startedAtNs / 1_000_000n);
}

function endMsOf({ endedAtNs }: ConversationSummary): number {
  return Number(endedAtNs / 1_000_000n);
}
