/**
 * Makes the evidence of a conversation, for the command line and the console.
 *
 * @module
 */

import type { ProveOptions } from "../../client/when-cosigned.ts";
import {
  distinctRows,
  type NameTable,
  nameTableOf,
  rowsIn,
  type ServiceNames,
} from "../../core/attribute-names.ts";
import { counted } from "../../core/counted.ts";
import type { Entry } from "../../gen/converge/context/v1/context_pb.ts";
import { serviceMessageOf } from "../../readers/attribute-names/name-messages.ts";
import { clientPort } from "../../readers/client-port.ts";
import { attributeNamesOf, type ConversationPort, type Member } from "../../readers/conversation.ts";
import { conversationIdOf, membersOf, noConversation } from "../../readers/members.ts";
import { outlinePort } from "../../readers/read-context.ts";
import { readProvenChat } from "../../readers/twins/chat.ts";
import { type BeyondPage, beyondPageOf } from "./beyond-page.ts";
import { type Citation, resolveCitations } from "./citation.ts";
import { citedReading, uncitedTextsOf } from "./cite.ts";
import { type ExtractOptions, requestExtract } from "./extract/request.ts";
import { withFeedbackMessages } from "./feedback.ts";
import { type ConversationFile, extractRemedy, FileRoom, formatConversationFile } from "./file.ts";
import { type Disclosed, disclosedOf, openContexts, type SignedContext } from "./open.ts";
import { isTreeEntry } from "../../readers/formats/ai-sdk/chat-tree.ts";
import { pageOf, pageVersionOf, type ProvenConversation } from "./page.ts";
import { type ReadDisclosed, readDisclosed, readingFrom } from "./read-disclosed.ts";
import { formatReading } from "./reading-lines.ts";
import type { Place, Reading } from "./reading.ts";
import { linesOf, type Signing, signMembers } from "./sign-members.ts";
import { openExtract } from "./verify.ts";

export interface ConversationOptions extends ProveOptions {
  /** Leaves out the entries that the page does not need. */
  readonly extract?: boolean | undefined;
  /** With `extract`: entries to leave out even if the page needs them. */
  readonly withhold?: readonly Place[] | undefined;
  /** Shows the earlier wordings of rewritten messages, which may have been redacted. */
  readonly withEarlierWordings?: boolean | undefined;
  /** Adds the thumbs, scores and notes that are stored beside the conversation. */
  readonly withFeedback?: boolean | undefined;
}

type Making = ExtractOptions & Pick<ConversationOptions, "withFeedback">;

export interface MadeConversation extends ProvenConversation {
  /** The file. */
  readonly text: string;
  /** The keys that have signed, as the server names them. The file is verified with them. */
  readonly keys: readonly string[];
  readonly beyondPage: BeyondPage;
  /** Sentences about the page itself, which its maker should know before handing it over. */
  readonly warnings: readonly string[];
}

/** All of a file but its page. */
interface Contents extends ProvenConversation {
  readonly file: Omit<ConversationFile, "page">;
  readonly whole: ReadDisclosed;
  readonly cited: Reading<Citation>;
  readonly keys: readonly string[];
}

/** Takes any context of the conversation. A part that the caller may not read is in `reading.missing`. */
export async function proveConversation(
  client: Signing["client"],
  contextId: string,
  options: ConversationOptions,
): Promise<MadeConversation> {
  const { signal = new AbortController().signal, withhold = [], withEarlierWordings = false } = options;
  const onUnanswered = (nodes: readonly string[]): never => {
    throw new Error(`${nodes.join(", ")} did not answer, and may have parts of the conversation; try again`);
  };
  const live = clientPort(client, { signal, onUnanswered });
  const port = options.extract ? live : keepingPort(live);
  const id = await conversationIdOf(outlinePort(port), contextId);
  if (id === undefined) throw noConversation(contextId);
  const making = { ...options, client, signal, withhold, withEarlierWordings };
  const contentsOf = options.extract ? extractOf : completeOf;
  const { halves, gaps } = await client.halves(id, { signal });
  if (gaps.length > 0) throw new Error(`${gaps.join("; ")}; try again`);
  const halfIds = halves.map((half) => half.id);
  const ids = await provenHalves(port, id, halfIds);
  const { file, whole, reading, cited, contexts, keys } = await contentsOf(port, ids, making);
  const warnings = [
    ...warningsOf(cited),
    ...halfIds.filter((each) => !ids.includes(each)).map(leftOutHalfText),
  ];
  const text = formatConversationFile({ ...file, page: pageOf({ reading, contexts }, file.version) });
  const beyondPage = await beyondPageOf({ whole, reading, cited, disclosed: disclosedOf(contexts) });
  return { text, reading, contexts, keys, beyondPage, warnings };
}

/** Returns the main contexts of the file, the stored one first. The server may know a join from traces that the caller may not read. */
async function provenHalves(
  port: ConversationPort,
  id: string,
  halfIds: readonly string[],
): Promise<string[]> {
  const chat =
    halfIds.length === 0 ? undefined : await readProvenChat(port, halfIds, { marksWithheld: true });
  const joined = halfIds.filter((each) => chat?.members.some(({ contextId }) => contextId === each));
  return joined.includes(id) ? joined : [id];
}

function leftOutHalfText(id: string): string {
  return `the file lacks ${id}: the entries that you may read do not show that it is the same chat`;
}

/** Takes the conversation as it was signed. */
function requireHalves(members: readonly Member[], ids: readonly string[]): void {
  const lost = ids.find((id) => !members.some(({ contextId }) => contextId === id));
  if (lost !== undefined)
    throw new Error(`${lost} has changed, and is no longer a part of this chat; try again`);
}

async function completeOf(
  stored: ConversationPort,
  ids: readonly string[],
  options: Making,
): Promise<Contents> {
  const { hasher, withEarlierWordings } = options;
  const { signed, port } = await signMembers(stored, options, async (from) => {
    const found = new Map<string, Member>();
    for (const id of ids)
      for (const member of await membersOf(outlinePort(from), id, { marksWithheld: true }))
        found.set(member.contextId, member);
    const members = [...found.values()];
    // Traces were read to their ends already.
    for (const { contextId, role, isWithheld } of members)
      if (isWithheld !== true && role !== "trace") await Array.fromAsync(from.entries(contextId, 0n));
    return {
      members: options.withFeedback ? [...members, ...(await feedbackMembersOf(from, ids))] : members,
    };
  });
  const lines: SignedContext[] = [];
  for (const [contextId, { text, proven }] of signed) {
    const entries = linesOf(contextId, await Array.fromAsync(port.entries(contextId, 0n)), hasher);
    lines.push({ evidence: text, proven, entries });
  }
  const contexts = openContexts(lines, hasher);
  const disclosed = disclosedOf(contexts);
  const attributeNames = await namesOfAll(port, disclosed);
  const whole = await readDisclosed(disclosed, { withEarlierWordings, attributeNames });
  if (whole === undefined) throw noConversation(ids[0] ?? "");
  requireHalves(whole.conversation.members, ids);
  const used = whole.reading.attributeNames?.map(serviceMessageOf);
  const sealed =
    used && (await options.client.attributes.seal(used, [...disclosed.keys()], { signal: options.signal }));
  const cited = { ...(await citedReading(whole, disclosed)), ...(sealed && { namesSeal: sealed.seal }) };
  const reading = resolveCitations(cited, disclosed);
  if (reading === undefined) throw new Error("the conversation's texts cannot be cited; nothing was written");
  // Version 0.5.0 misreads the chat store's entries, and would call an honest page rearranged.
  const hasChatStore = disclosed.values().some((entries) => entries.some(isTreeEntry));
  const version = Math.max(pageVersionOf(cited), hasChatStore ? 3 : 0);
  const file = { version, reading: formatReading({ version, reading: cited }), contexts: lines };
  return {
    file,
    whole,
    reading,
    cited,
    contexts,
    keys: keysOf([...signed.values(), { keys: sealed?.verifierKeys ?? [] }]),
  };
}

/** Contexts without spans and log records need none. */
async function namesOfAll(port: ConversationPort, disclosed: Disclosed): Promise<NameTable> {
  const rows: ServiceNames[] = [];
  for (const [contextId, entries] of disclosed)
    if (entries.some(({ key }) => key === "span" || key === "log"))
      rows.push(...rowsIn(await attributeNamesOf(port, contextId)));
  return nameTableOf(distinctRows(rows) ?? []);
}

async function feedbackMembersOf(port: ConversationPort, ids: readonly string[]): Promise<Member[]> {
  const chat = await readProvenChat(port, ids, { marksWithheld: true });
  const members = chat === undefined ? [] : (await withFeedbackMessages(port, chat)).members;
  return members.filter(({ role }) => role === "feedback");
}

async function extractOf(
  stored: ConversationPort,
  ids: readonly string[],
  options: Making,
): Promise<Contents> {
  const { found, ...members } = await signMembers(stored, options, async (from) => {
    const conversation = await readProvenChat(from, ids, { marksWithheld: true });
    if (conversation === undefined) throw noConversation(ids[0] ?? "");
    requireHalves(conversation.members, ids);
    return options.withFeedback ? await withFeedbackMessages(from, conversation) : conversation;
  });
  const file = await requestExtract(members, options);
  const keys = keysOf([...file.contexts, file]);
  // The server has made the reading, so it is verified like any answer.
  const opened = await openExtract(file, { keys, hasher: options.hasher });
  if (opened.differences.length > 0)
    throw new Error(
      "this version reads the conversation differently than the server; use the version of the server",
    );
  const contextIds = new Set(members.signed.keys());
  const whole = await readingFrom(found, { contextIds, missing: new Set() }, options);
  return { ...opened, file, whole, keys };
}

function keysOf(signed: readonly { readonly keys: readonly string[] }[]): string[] {
  return [...new Set(signed.flatMap(({ keys }) => keys))];
}

/** Downloads each entry once, and refuses as soon as they are too many for a complete file. */
function keepingPort(live: ConversationPort): ConversationPort {
  const kept = new Map<string, Entry[]>();
  const room = new FileRoom(extractRemedy);
  return {
    ...live,
    async *entries(contextId, after) {
      const entries = kept.get(contextId) ?? [];
      kept.set(contextId, entries);
      yield* entries.slice(Number(after));
      const known = entries.length;
      for await (const entry of live.entries(contextId, BigInt(known))) entries.push(room.take(entry));
      yield* entries.slice(Math.max(known, Number(after)));
    },
  };
}

function warningsOf(cited: Reading<Citation>): string[] {
  const dropped = cited.messages.filter(
    ({ marks }) => marks.includes("removed") || marks.includes("branch"),
  ).length;
  const uncited = uncitedTextsOf(cited).length;
  const { extract } = cited;
  return [
    dropped > 0 &&
      `the page shows ${counted(dropped, "message")} that the application removed or abandoned, perhaps to redact`,
    uncited > 0 &&
      extract === undefined &&
      `${counted(uncited, "text")} could not be cited, so a later version may refuse the page; verify it with this version`,
    extract?.omittedEntries === 0 &&
      extract.trees.every(({ withheld }) => withheld.length === 0) &&
      "the page needs every entry, so this extract withholds nothing; a complete file has the same contents and proves more",
  ].filter((warning) => warning !== false);
}
