/**
 * Finds the users of a conversation that is too large to be read, so that it stands in the way of no erasure.
 *
 * @module
 */

import { erasesMetadataName } from "../core/erasure.ts";
import { shares } from "../core/memory-shares.ts";
import { tracePrefixOf } from "../core/trace-contexts.ts";
import type { Entry } from "../gen/converge/context/v1/context_pb.ts";
import type { ConversationPort, Member } from "./conversation.ts";
import type { Conversation as Contents, ConversationReader } from "./formats/conversation-reader.ts";
import { frameworkFormatOf } from "./formats/formats.ts";
import { spansOfConversation } from "./formats/otel/messages.ts";
import { SpanUsers } from "./formats/otel/ownership.ts";
import type { Trace } from "./formats/otel/trace.ts";
import { type Format, readerOf } from "./formats/recognise.ts";
import { isPartEntry } from "./formats/split-value.ts";
import { type Identity, type MemberOptions, membersOfKnown } from "./members.ts";
import { readTrace } from "./read-context.ts";

/** A reader can begin at any entry, so a new one takes over after this much. */
const stretchBytes = 512 * 1024;

/** `port` should read outlines. */
export async function usersOf(port: ConversationPort, identity: Identity): Promise<string[]> {
  return (await outlineOf(port, identity, {})).users;
}

/** `port` should read outlines. */
export async function outlineOf(
  port: ConversationPort,
  identity: Identity,
  options: Pick<MemberOptions, "marksWithheld">,
): Promise<{ members: Member[]; users: string[] }> {
  const { id, source } = identity;
  const traced = new SpanUsers();
  const onTrace = (trace: Trace): unknown => traced.add(spansOfConversation(id, [trace]));
  if (source === "otel" && tracePrefixOf(id) !== undefined) onTrace(await readTrace(port, id));
  const members = await membersOfKnown(port, identity, options, onTrace);
  if (source === "otel") return { members, users: traced.all };
  const users = new Set<string>();
  let owner: string | undefined;
  for (const { contextId } of members.filter(({ isWithheld }) => isWithheld !== true))
    for await (const stretch of stretchesOf(port, contextId, source)) {
      for (const user of stretch.users) users.add(user);
      if (contextId === id) owner ??= stretch.owner;
    }
  owner ??= frameworkFormatOf(source)?.userOf?.(id);
  return { members, users: users.size > 0 || owner === undefined ? [...users] : [owner] };
}

/** Reads a stored context of any size, piece by piece. */
export async function* stretchesOf(
  port: ConversationPort,
  contextId: string,
  format: Format,
): AsyncGenerator<Contents, void> {
  const newReader = (): ConversationReader => readerOf(format, { wholeBytes: shares.wholeValuesBytes });
  let reader = newReader();
  for await (const entry of port.entries(contextId, 0n)) {
    // The record of a running erasure would make the reader forget the users of the other entries too.
    if (erasesMetadataName in entry.metadata) continue;
    reader.add(entry);
    if (!endsStretch(reader, entry)) continue;
    yield reader.conversation();
    reader = newReader();
  }
  yield reader.conversation();
}

/** Tells if a new reader takes over after the entry that was added last. */
export function endsStretch(reader: ConversationReader, last: Entry): boolean {
  // Other entries may stand between the parts of a value, but an interrupted one never ends.
  const bytesMax = reader.awaitsParts ? shares.conversationBytes : stretchBytes;
  return reader.keptBytes >= bytesMax && !isPartEntry(last);
}
