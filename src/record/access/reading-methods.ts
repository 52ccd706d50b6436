/**
 * Which methods give out contents, and how `--log-reads` learns what they give. Plain routes count as the method that they stand for.
 *
 * @module
 */

import type { ReadSubject } from "./read-log.ts";

/** The fields by which requests say what they are about. Search words and filters are not among them. */
export interface ReadRequest {
  readonly contextId?: string | undefined;
  readonly conversationId?: string | undefined;
  readonly conversation?: string | undefined;
  readonly user?: string | undefined;
  readonly prefix?: string | undefined;
  readonly prefixes?: readonly string[] | undefined;
  readonly selection?: ReadRequest | undefined;
  readonly list?: ReadRequest | undefined;
}

export interface ReadingMethod {
  readonly name: string;
  /** Returns what a request names. */
  readonly subjectsOf?: (request: ReadRequest) => ReadSubject[];
  /** Set if the caller gets the entries that the call takes from its ledger in this way. Other calls read more than they give. */
  readonly passesOn?: "pages" | "streams";
}

type Row = Omit<ReadingMethod, "name">;

function namedBy(request: ReadRequest): ReadSubject[] {
  const fields = { ...request, ...request.selection, ...request.list };
  const { contextId: context, user, prefix = "", prefixes = [] } = fields;
  const conversation = fields.conversationId || fields.conversation;
  const subject = { context, conversation, user };
  if (prefixes.length > 0) return prefixes.map((each) => ({ ...subject, prefix: each }));
  return [prefix === "" && (context || conversation || user) ? subject : { ...subject, prefix }];
}

const pages: Row = { passesOn: "pages" };
const named: Row = { subjectsOf: namedBy };
/** Their previews quote traces. Over plain HTTP, `user` and `conversation` are names of attributes. */
const previews: Row = { subjectsOf: ({ prefix = "" }) => [{ prefix }] };

const rows: Readonly<Record<string, Row>> = {
  Get: pages,
  Snapshot: pages,
  SnapshotStream: pages,
  Watch: { passesOn: "streams" },
  WatchContexts: { ...named, passesOn: "streams" },
  FollowContexts: { passesOn: "streams" },
  Search: named,
  ScanEntries: named,
  GetLatest: named,
  WalkCauses: named,
  // The values by which they group can be text.
  CountEntries: named,
  CountConversations: named,
  GetUsageReport: named,
  ListConversations: named,
  ListSenders: named,
  ReadConversation: named,
  ReadInputs: named,
  SealExtract: named,
  ListFeedback: named,
  // An empty title is answered with the source's own.
  SetTitle: {},
  ExportUser: named,
  // Its plan names a user's conversations, and the other people in them.
  EraseConversations: named,
  SetAttributes: previews,
  RemoveAttributes: previews,
  // Records have keys and metadata.
  ProveInclusion: named,
  ProveCosigned: named,
  ReadBackupLogs: { subjectsOf: () => [{ prefix: "" }] },
};

const readingMethods = new Map(Object.entries(rows).map(([name, row]) => [name, { name, ...row }]));

/** Returns undefined for a method that gives out no contents. */
export function readingMethod(name: string): ReadingMethod | undefined {
  return readingMethods.get(name);
}

/** The entry bundles below `/tlog/`, which no method has. */
export const tileReading: ReadingMethod = { name: "GetEntryBundle", ...pages };
