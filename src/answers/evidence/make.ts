/**
 * Makes the evidence of a conversation, for the command line and the console.
 *
 * @module
 */

import type { ProveOptions } from "../../client/when-cosigned.ts";
import { counted } from "../../core/counted.ts";
import type { Entry } from "../../gen/converge/context/v1/context_pb.ts";
import { clientPort } from "../../readers/client-port.ts";
import type { ConversationPort, Member } from "../../readers/conversation.ts";
import { conversationIdOf, noConversation } from "../../readers/members.ts";
import { outlinePort } from "../../readers/read-context.ts";
import { readProvenChat } from "../../readers/twins/chat.ts";
import { type BeyondPage, beyondPageOf } from "./beyond-page.ts";
import { compare, readToday } from "./compare.ts";
import { withFeedbackMessages } from "./feedback.ts";
import { extractRemedy, FileRoom, formatConversationFile } from "./file.ts";
import { disclosedOf } from "./open.ts";
import { pageOf, privateTextOf, type ProvenConversation } from "./page.ts";
import { readingFrom } from "./read-disclosed.ts";
import { isDropped, type Place, type Reading, withheldMessagesOf } from "./reading.ts";
import { requestSeal } from "./request-seal.ts";
import { type Signing, signMembers } from "./sign-members.ts";
import { openSealed } from "./verify.ts";

export interface ConversationOptions extends ProveOptions {
  /** Makes a file of all entries, also private ones, in the place of an extract. */
  readonly complete?: boolean | undefined;
  /** For an extract: entries to leave out even if the page needs them. */
  readonly withhold?: readonly Place[] | undefined;
  /** Shows the earlier wordings of rewritten messages, and in an extract the removed ones, which may have been redacted. */
  readonly withEarlierWordings?: boolean | undefined;
  /** Adds the thumbs, scores and notes that are stored beside the conversation. */
  readonly withFeedback?: boolean | undefined;
}

export interface MadeConversation extends ProvenConversation {
  /** The file. */
  readonly text: string;
  /** The keys that have signed, as the server names them. The file is verified with them. */
  readonly keys: readonly string[];
  readonly beyondPage: BeyondPage;
  /** Sentences about the page itself, which its maker should know before handing it over. */
  readonly warnings: readonly string[];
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
  const port = options.complete ? keepingPort(live) : live;
  const id = await conversationIdOf(outlinePort(port), contextId);
  if (id === undefined) throw noConversation(contextId);
  const making = { ...options, client, signal, withhold, withEarlierWordings };
  const { halves, gaps } = await client.halves(id, { signal });
  if (gaps.length > 0) throw new Error(`${gaps.join("; ")}; try again`);
  const halfIds = halves.map((half) => half.id);
  const ids = await provenHalves(port, id, halfIds);
  const { found, ...members } = await signMembers(port, making, async (from) => {
    const conversation = await readProvenChat(from, ids, { marksWithheld: true });
    if (conversation === undefined) throw noConversation(id);
    requireHalves(conversation.members, ids);
    return options.withFeedback ? await withFeedbackMessages(from, conversation) : conversation;
  });
  if (!options.complete && id !== found.id && found.caveats.some(({ kind }) => kind === "shared"))
    throw new Error(
      `unrelated users share ${id}; name the stored chat of the one that you mean, such as ${found.id}`,
    );
  const file = await requestSeal(members, making);
  const keys = [...new Set([...file.contexts, file].flatMap((signed) => signed.keys))];
  // The server has made the reading, so it is verified like any answer.
  const { reading, cited, contexts } = await openSealed(file, { keys, hasher: options.hasher });
  if (!compare(reading, cited, await readToday(contexts, reading), file.version).onlyAdds)
    throw new Error(
      "this version reads the conversation differently than the server; use the version of the server",
    );
  const warnings = [
    ...warningsOf(reading),
    ...halfIds.filter((each) => !ids.includes(each)).map(leftOutHalfText),
  ];
  const text = formatConversationFile({ ...file, page: pageOf({ reading, contexts }, file.version) });
  const contextIds = new Set(members.signed.keys());
  const whole = await readingFrom(found, { contextIds, missing: new Set() }, making);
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

function warningsOf(reading: Reading): string[] {
  const { messages, extract, withEarlierWordings } = reading;
  const dropped = extract === undefined || withEarlierWordings ? messages.filter(isDropped).length : 0;
  const gaps = withheldMessagesOf(reading, "private");
  const kinds = new Set(extract?.private);
  return [
    dropped > 0 &&
      `the page shows ${counted(dropped, "message")} that the application removed or abandoned, perhaps to redact`,
    kinds.size > 0 &&
      `entries are withheld that have ${privateTextOf(kinds)}${gaps > 0 ? `; that leaves a gap in ${counted(gaps, "message")}` : ""}`,
    kinds.has("redacted") &&
      "if the application only trimmed its history or regenerated an answer, --with-earlier-wordings shows those messages",
    extract?.omittedEntries === 0 &&
      extract.trees.every(({ withheld }) => withheld.length === 0) &&
      "the page needs every entry, so this extract withholds nothing; a file of --complete has the same contents and proves more",
  ].filter((warning) => warning !== false);
}
