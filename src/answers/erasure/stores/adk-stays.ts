/**
 * The state and the memory of an ADK user, as far as an erased session may have written to them.
 *
 * @module
 */

import { sha256Of } from "../../../adapters/text.ts";
import { decodeUtf8 } from "../../../core/utf8.ts";
import type { Entry } from "../../../gen/converge/context/v1/context_pb.ts";
import type { ConversationPort } from "../../../readers/conversation.ts";
import { adkUserPrefixOf } from "../../../readers/formats/adk/copies.ts";
import type { Plan } from "../model/chat.ts";
import { hasContents } from "../model/parts.ts";
import type { ErasurePort } from "../model/port.ts";
import { mayHoldUserData, type Stays } from "../copies/stays.ts";
import { unlessFailed } from "../model/reads.ts";

type Check = (outlines: ConversationPort) => Promise<boolean>;

export async function nameAdkUsers(port: ErasurePort, plans: readonly Plan[], stays: Stays): Promise<void> {
  const nameIf = async (contextId: string, check: Check): Promise<void> => {
    if (stays.isSettled(contextId)) return;
    // A context that cannot be checked is named.
    if ((await unlessFailed(port, port.read(check))) !== false)
      await stays.add("doubtful", contextId, mayHoldUserData);
  };
  for (const [user, sessions] of Map.groupBy(plans, ({ id }) => adkUserPrefixOf(id))) {
    if (user === undefined) continue;
    await nameIf(`${user}memory`, (outlines) => hasLooseMemory(outlines, `${user}memory`));
    await nameIf(`${user}state`, (outlines) => hasChangeBy(outlines, `${user}state`, sessions));
  }
}

/** The memories that name their session are erased with it. */
async function hasLooseMemory(outlines: ConversationPort, memory: string): Promise<boolean> {
  const noSession = (await sha256Of('[""]')).slice(0, 32);
  for await (const entry of outlines.entries(memory, 0n, true))
    if (hasContents(entry) && (entry.metadata["session"] ?? noSession) === noSession) return true;
  return false;
}

/** The key of a change has the hash of the session's entry, which outlasts its erasure. A moved session has other hashes. */
async function hasChangeBy(outlines: ConversationPort, state: string, sessions: Plan[]): Promise<boolean> {
  const keys = new Set<string>();
  for await (const entry of outlines.entries(state, 0n, true)) if (hasContents(entry)) keys.add(entry.key);
  if (keys.size === 0) return false;
  const setsUserState = ({ contentHash, payload }: Entry): boolean =>
    keys.has(`change:${contentHash.toHex()}`) || decodeUtf8(payload).includes('"user:');
  for (const { id } of sessions)
    for await (const entry of outlines.entries(id, 0n)) if (setsUserState(entry)) return true;
  return false;
}
