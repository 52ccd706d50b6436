/**
 * Tells whether the entries of an import would land in somebody else's conversation.
 *
 * @module
 */

import { clientPort } from "../../../readers/client-port.ts";
import { usersOf } from "../../../readers/conversation-users.ts";
import { attributeNamesOf, type ConversationPort, sampleEntries } from "../../../readers/conversation.ts";
import { conversationKey, messageKeyOf } from "../../../readers/formats/plain/import.ts";
import { readerOf } from "../../../readers/formats/recognise.ts";
import { Fields } from "../../../readers/formats/record-fields.ts";
import { identify } from "../../../readers/members.ts";
import { outlinePort } from "../../../readers/read-context.ts";
import { isJsonText, utf8Of } from "../../../core/readable-payload.ts";
import type { Entry } from "../../../gen/converge/context/v1/context_pb.ts";
import type { ImportOptions } from "../grammar.ts";
import type { Session } from "../../session.ts";
import { placeKey } from "../entry-maker.ts";
import { hasEntries, isStored, storedAs } from "../is-stored.ts";
import { addToOpening, type Claim, formOf } from "./claims.ts";

export interface Target {
  readonly contextId: string;
  readonly claims: readonly Claim[];
  /** As in `Claims`. */
  readonly forms: ReadonlySet<string>;
  readonly options: ImportOptions;
}

export interface Collision {
  /** Unless it is certain, the user may know that the chats are the same. */
  readonly kind: "certain" | "several users" | "unproven";
  readonly why: string;
}

type Reading = Pick<Session, "client" | "signal">;

interface Stored {
  readonly users: readonly string[];
  readonly opening: readonly number[];
  readonly isImported: boolean;
}

/** True if a flag names the context for all entries, so that it is meant to collect those of several imports. */
function isChosen({ options }: Target): boolean {
  return options.context !== undefined;
}

/** Returns why the inputs collide with each other, if they do. */
export function collisionOfInputs(target: Target): Collision | undefined {
  const claims = isChosen(target) ? [] : target.claims;
  const [first, ...later] = claims.filter(({ users }) => users.length > 0);
  const known = new Set(first?.users);
  for (const { users, input } of later) {
    if (!users.some((user) => known.has(user)))
      return { kind: "certain", why: `${first?.input.label} and ${input.label} give it to different users` };
    for (const user of users) known.add(user);
  }
  return target.options.merge === true ? undefined : doubtOfInputs(claims);
}

function doubtOfInputs(claims: readonly Claim[]): Collision | undefined {
  const shared = claims.find(({ hasSeveralAskers }) => hasSeveralAskers);
  if (shared !== undefined)
    return { kind: "several users", why: `${shared.input.label} gives it to several users` };
  const repeating = claims.find(
    ({ chats, mayShareId, users }) => chats > 1 && mayShareId && users.length === 0,
  );
  if (repeating !== undefined)
    return { kind: "unproven", why: `${repeating.input.label} has several chats with this id` };
  const [first, ...later] = claims.filter(({ mayShareId }) => mayShareId);
  if (first === undefined) return undefined;
  const other = later.find(
    ({ users, opening, input }) =>
      (users.length === 0 || first.users.length === 0) &&
      input.sourceId !== first.input.sourceId &&
      !beginAlike(first.opening, opening),
  );
  return (
    other && {
      kind: "unproven",
      why: `${first.input.label} and ${other.input.label} begin it differently, and name no common user`,
    }
  );
}

/**
 * Returns why the inputs collide with what is stored, if they do. `head` are the first entries of the context. Marks the claims that
 * may be of another chat. Rejects with the failure of a call.
 */
export async function collisionWithStored(
  reading: Reading,
  target: Target,
  head: readonly Entry[],
): Promise<Collision | undefined> {
  const { contextId, claims, options } = target;
  if (!claims.some(mayCollide)) return undefined;
  const stored = await readStored(reading, target, head);
  if (stored === undefined) return undefined;
  for (const claim of claims) {
    const { sourceId } = claim.input;
    if (claim.users.length > 0 && stored.users.length > 0) {
      if (!hasSameUsers(stored, claim) && !(await isErased(reading, contextId, claim)))
        return { kind: "certain", why: "it belongs to another user" };
    } else if (stored.isImported) claim.mayBeOtherChat = claim.mayShareId && options.merge !== true;
    else if (claim.mayShareId && !beginAlike(stored.opening, claim.opening))
      if (!(await isStored(reading, contextId, placeKey(sourceId, 1))))
        return { kind: "certain", why: "an application has stored a chat there, which begins otherwise" };
  }
  return undefined;
}

export function mayCollide({ users, mayShareId }: Claim): boolean {
  return users.length > 0 || mayShareId;
}

/** A further user may join only a conversation that is known to be the same. */
function hasSameUsers(stored: Stored, { users, opening }: Claim): boolean {
  const known = users.filter((user) => stored.users.includes(user));
  if (known.length === 0 || known.length === users.length) return known.length > 0;
  return stored.isImported || beginAlike(stored.opening, opening);
}

/** A greeting alone may be that of every chat. */
function beginAlike(one: readonly number[], other: readonly number[]): boolean {
  const common = one.slice(0, other.length);
  return common.every((each, at) => each === other[at]) && common.some((each) => each > 0);
}

/** Erased entries are not imported again, so it does no harm if another user has the id by now. */
async function isErased(reading: Reading, contextId: string, { input, entries }: Claim): Promise<boolean> {
  const isLast = storedAs(contextId, placeKey(input.sourceId, entries));
  return await hasEntries(reading, contextId, (entry) => entry.erased !== undefined && isLast(entry));
}

/** Returns undefined for a context that is no conversation or part of one, or that collects imports. */
async function readStored(
  { client, signal }: Reading,
  target: Target,
  head: readonly Entry[],
): Promise<Stored | undefined> {
  const { contextId } = target;
  const port = outlinePort(withHead(clientPort(client, { signal }), contextId, head));
  const identity = await identify(port, contextId);
  if (identity === undefined) return undefined;
  const first = head.find(({ erased }) => erased === undefined);
  const isImported = identity.source === "plain" && first !== undefined && looksImported(first, target);
  if (isImported && isChosen(target)) return undefined;
  const reader = readerOf(identity.source);
  for (const entry of head) reader.add(entry);
  return {
    users: await usersOf(port, identity),
    opening: addToOpening([], reader.conversation().messages),
    isImported,
  };
}

function withHead(port: ConversationPort, contextId: string, head: readonly Entry[]): ConversationPort {
  return {
    attributeNames: (contextId) => attributeNamesOf(port, contextId),
    contexts: (prefix) => port.contexts(prefix),
    async *entries(id, after, isProbe) {
      if (id !== contextId || after !== 0n) return yield* port.entries(id, after, isProbe);
      yield* head;
      const last = head[sampleEntries - 1];
      if (last !== undefined) yield* port.entries(id, last.sequence);
    },
  };
}

/**
 * An entry does not say that another input has stored it. But an import takes the role as the key, unless flags give one, and keeps the cell with the id of
 * the conversation.
 */
function looksImported(entry: Entry, target: Target): boolean {
  const { contextId, forms, options } = target;
  if (forms.has(formOf(entry))) return true;
  const json = utf8Of(entry.payload) ?? "";
  const fields = new Fields(isJsonText(json) ? json : "");
  const { key, keyField, keyPrefix = "" } = options;
  const usualKeys = [conversationKey, "record", messageKeyOf(fields)];
  const givenKey = keyField === undefined ? key : fields.text(keyField);
  const ownKeys = (givenKey === undefined ? usualKeys : [givenKey]).map((each) => keyPrefix + each);
  if (![...usualKeys, ...ownKeys].includes(entry.key)) return false;
  const namesContext = (name: string): boolean => {
    const text = fields.text(name)?.trim() ?? "";
    return text !== "" && contextId.endsWith(text);
  };
  return isChosen(target) || fields.members.keys().some(namesContext);
}
