/**
 * The notices about a traced conversation that holds the chats of unrelated users.
 *
 * @module
 */

import { tracePrefixOf } from "../../../../core/trace-contexts.ts";
import type { Caveat } from "../../../caveat.ts";
import { conversationSegmentOf } from "../pointers.ts";

const sharedId: Caveat = {
  kind: "shared",
  text: "unrelated users share this conversation's id, so their chats are listed as one: give each chat an id that no other has, such as a UUID",
  affectsSums: false,
};

const sharedTrace: Caveat = {
  kind: "shared",
  text: "unrelated users share this trace, which names no conversation, so their chats are listed as one: set gen_ai.conversation.id on the span around each user's part",
  affectsSums: false,
};

const scrubbedId: Caveat = {
  kind: "shared",
  text: "Logfire has scrubbed this conversation's id, so unrelated users share it: put the id into gen_ai.conversation.id, which Logfire keeps, or keep session.id with a callback in logfire.ScrubbingOptions",
  affectsSums: false,
};

/** Logfire names the pattern that the attribute's name or value has matched. */
export function isScrubbed(id: string): boolean {
  return /^\[Scrubbed due to .+\]$/.test(conversationSegmentOf(id));
}

export function sharingCaveatOf(id: string): Caveat {
  if (isScrubbed(id)) return scrubbedId;
  return tracePrefixOf(id) === undefined ? sharedId : sharedTrace;
}
