/**
 * `erase --conversation` and `erase --user`.
 *
 * @module
 */

import { covers, onAll, onContext, parseScopes, type Scopes } from "../../access/scopes.ts";
import { usersOf } from "../../conversations/conversation-users.ts";
import { conversationSegmentOf } from "../../conversations/formats/otel/pointers.ts";
import { identify, noConversation } from "../../conversations/members.ts";
import { outlinePort } from "../../conversations/read-context.ts";
import { refused } from "../../core/reasons.ts";
import { tracePrefixOf } from "../../core/trace-contexts.ts";
import type { EraseOptions } from "../commands/erase.ts";
import { Ended, UsageError } from "../errors.ts";
import { agents } from "../hook/agents.ts";
import { notify } from "../notices.ts";
import { BarLine } from "../progress.ts";
import type { Session } from "../session.ts";
import { countText, escapeText, scopesText } from "../text.ts";
import { Erasures } from "./erasures.ts";
import { withOtherHalves } from "./halves.ts";
import type { Part } from "./parts.ts";
import { type Plan, planOf } from "./plan.ts";
import { planJson, planText } from "./plan-output.ts";
import { type Reader, readerOf, stateOf } from "./reads.ts";
import { relatedContexts } from "./related.ts";

/** How often a conversation is planned again while it gets new entries. */
const roundsMax = 6;

const loneTraceText =
  'a trace that names no conversation is erased alone, and the other traces of its chat may repeat its text: find them with "converge-ledger search WORDS", and set gen_ai.conversation.id from now on';

export async function eraseConversations(session: Session, options: EraseOptions): Promise<void> {
  const { client, signal, io, json } = session;
  const { conversation = "", user } = options;
  if (user === "") throw new UsageError("--user is empty; give the user's id");
  const gaps = new Set<string>();
  const reader = readerOf(session, (gap) => gaps.add(gap), options);
  const scopes = parseScopes((await client.access.whoAmI({ signal })).scopes);
  const chats =
    user === undefined
      ? await withOtherHalves(reader, new Map([[conversation, await planOfGiven(reader, conversation)]]))
      : await chatsOfUser(reader, user);
  const plans = chats.flat();
  const stays = await relatedContexts(reader, plans);
  await io.stdout.write(json ? planJson(plans, stays, [...gaps]) : planText(plans, stays));
  const tellLimits = async (): Promise<void> => {
    const readable = covers(scopes, onAll("read")) ? "" : ", and contexts that this token may not read,";
    if (user !== undefined)
      await notify(
        session,
        "limited",
        `conversations that name no user${readable} stay; search for the person`,
      );
    if (plans.some(({ id, parts }) => parts.length > 0 && tracePrefixOf(id) !== undefined))
      await notify(session, "limited", loneTraceText);
    if (plans.some(({ source = "" }) => source in agents))
      await notify(session, "limited", "the coding agent's own transcript still has the text; delete it too");
    if (stays.length > 0) await notify(session, "left-out", `related contexts stay; see "stays" in the plan`);
    for (const gap of gaps) await notify(session, "incomplete", `incomplete: ${escapeText(gap)}`);
  };
  requireScopes(scopes, plans);
  if (options.dryRun) return await tellLimits();

  const erasures = new Erasures(session, options);
  if (plans.length > 0) await erasures.confirm(countText(chats.length, "conversation", "conversations"));
  const carryOut = async (first: Plan): Promise<void> => {
    // Erased parts are erased again once: the answer says whether all nodes have finished.
    let parts = first.parts.filter((part) => !part.isErased || mayErase(scopes, part));
    for (let round = 0; parts.length > 0; round += 1) {
      if (round === roundsMax)
        return reader.onGap(`${first.id} keeps getting entries; stop its writer, and repeat the command`);
      await eraseParts(reader, erasures, parts);
      const next = await planOf(reader, first);
      requireScopes(scopes, [next]);
      parts = next.parts.filter(({ isErased }) => !isErased);
    }
  };
  for (const plan of plans) await carryOut(plan);
  const late = user === undefined || plans.length === 0 ? [] : await conversationsOf(reader, user);
  for (const id of late) gaps.add(`${id} still names this user; repeat the command`);
  await tellLimits();
  await erasures.finish();
  if (gaps.size > 0) throw new Ended(1);
}

async function planOfGiven(reader: Reader, id: string): Promise<Plan> {
  const port = outlinePort(reader.port, conversationSegmentOf(id));
  const { id: main = id, source } = (await identify(port, id)) ?? {};
  const given = JSON.stringify(id);
  if (main !== id)
    throw new UsageError(
      `${given} is a part of the conversation ${JSON.stringify(main)}; give that to --conversation`,
    );
  const plan = await planOf(reader, { id, source });
  if (source !== undefined || plan.parts.some(({ role, isErased }) => role !== "main" || isErased))
    return plan;
  if (plan.parts.length === 0) throw noConversation(id);
  throw new UsageError(`${given} is no conversation; to erase the context, leave out --conversation`);
}

async function chatsOfUser(reader: Reader, user: string): Promise<Plan[][]> {
  const named = new Map<string, Plan>();
  for (const id of await conversationsOf(reader, user)) named.set(id, await planOf(reader, { id }));
  const withOtherUsers = async (plan: Plan): Promise<Plan> => {
    const { id, source } = plan;
    // What is too damaged to be read can be erased.
    const users =
      source &&
      (await usersOf(outlinePort(reader.port), { id, source }).catch(() => reader.signal.throwIfAborted()));
    return { ...plan, otherUsers: users?.filter((other) => other !== user) ?? [] };
  };
  return await Array.fromAsync(await withOtherHalves(reader, named), (plans) =>
    Array.fromAsync(plans, withOtherUsers),
  );
}

/** Returns each half of a chat by itself, and only if its own entries name the user. */
async function conversationsOf({ client, signal, io, onGap }: Reader, user: string): Promise<string[]> {
  await using bar = new BarLine(io.stderr);
  const onProgress = (examined: number): Promise<void> => bar.draw(() => `looked at ${examined} contexts`);
  const options = { user, byId: true, joinTwins: false, limit: Infinity, signal, onProgress };
  const { conversations, gaps } = await client.conversations(options);
  for (const gap of gaps) onGap(gap);
  return conversations.map(({ id }) => id);
}

/** Stops before a part that has changed since the plan: a trace may be shared by now, and a pointer may be new. */
async function eraseParts(reader: Reader, erasures: Erasures, parts: readonly Part[]): Promise<void> {
  for (const { contextId, role, ranges, size, isErased } of parts) {
    if (size !== undefined && (await stateOf(reader, contextId))?.size !== size) return;
    for (const range of ranges ?? ["all" as const]) {
      const { toSequence } = await erasures.erase(contextId, range);
      if (role === "trace" && !isErased && toSequence > (size ?? toSequence))
        reader.onGap(
          `${contextId} got records during its erasure, which are erased too; check whose they were`,
        );
    }
  }
}

function mayErase(scopes: Scopes, { contextId }: Part): boolean {
  return covers(scopes, onContext("erase", contextId));
}

function requireScopes(scopes: Scopes, plans: readonly Plan[]): void {
  const missing = new Set<string>();
  for (const part of plans.flatMap(({ parts }) => parts)) {
    const pattern = part.role === "trace" ? `${tracePrefixOf(part.contextId)}traces/*` : part.contextId;
    if (part.isWithheld) missing.add(`read:${pattern}`);
    else if (!part.isErased && !mayErase(scopes, part)) missing.add(`erase:${pattern}`);
  }
  if (missing.size === 0) return;
  const more = missing.size > 5 ? ` and ${missing.size - 5} more` : "";
  throw refused(
    "SCOPE_MISSING",
    `the erasure needs the scopes ${scopesText([...missing].slice(0, 5))}${more}`,
  );
}
