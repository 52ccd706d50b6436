/**
 * `erase --conversation` and `erase --user`.
 *
 * @module
 */

import { covers, onAll, onContext, parseScopes, type Scopes } from "../../access/scopes.ts";
import { identify } from "../../conversations/members.ts";
import { refused } from "../../core/reasons.ts";
import { withoutControls } from "../../core/utf8.ts";
import { Ended, UsageError } from "../errors.ts";
import { notify } from "../notices.ts";
import type { Session } from "../session.ts";
import { countText, escapeText, scopesText } from "../text.ts";
import { type ErasureOptions, Erasures } from "./erasures.ts";
import type { Part } from "./parts.ts";
import { type Plan, planOf, type PlanOptions } from "./plan.ts";
import { type Reader, readerOf, stateOf } from "./reads.ts";
import { type Related, relatedContexts } from "./related.ts";

export interface ConversationOptions extends ErasureOptions, PlanOptions {
  readonly conversation?: string;
  readonly dryRun?: boolean;
}

/** How often a conversation is planned again while it gets new entries. */
const roundsMax = 6;

export async function eraseConversations(session: Session, options: ConversationOptions): Promise<void> {
  const { client, signal, io, json } = session;
  const { conversation = "", user } = options;
  if (user === "") throw new UsageError("--user is empty; give the user's id");
  const gaps = new Set<string>();
  const reader = readerOf(session, (gap) => gaps.add(gap));
  const scopes = parseScopes((await client.access.whoAmI({ signal })).scopes);
  const plans =
    user === undefined ? [await planOfGiven(reader, conversation, options)] : await plansOfUser(reader, user, options);
  const stays = await relatedContexts(reader, plans, user);
  if (user !== undefined && !covers(scopes, onAll("read")))
    await notify(session, "limited", "only the contexts that this token may read were searched");
  await io.stdout.write((json ? planJson : planText)({ plans, stays, gaps: [...gaps] }));
  requireScopes(scopes, plans);
  if (options.dryRun) return;

  const erasures = new Erasures(session, options);
  if (plans.length > 0) await erasures.confirm(countText(plans.length, "conversation", "conversations"));
  const carryOut = async (first: Plan): Promise<void> => {
    // Erased parts are erased again once: the answer says whether all nodes have finished.
    let parts = first.parts.filter((part) => !part.isErased || mayErase(scopes, part));
    for (let round = 0; parts.length > 0; round += 1) {
      if (round === roundsMax)
        return reader.onGap(`${first.id} keeps getting entries; stop its writer, and repeat the command`);
      await eraseParts(reader, erasures, parts);
      const next = await planOf(reader, first, options);
      requireScopes(scopes, [next]);
      parts = next.parts.filter(({ isErased }) => !isErased);
    }
  };
  for (const plan of plans) await carryOut(plan);
  const late = user === undefined || plans.length === 0 ? [] : await conversationsOf(reader, user);
  for (const id of late) gaps.add(`${id} still names this user; repeat the command`);
  for (const gap of gaps) await notify(session, "incomplete", `incomplete: ${escapeText(gap)}`);
  if (stays.length > 0)
    await notify(session, "left-out", `not erased: ${countText(stays.length, "context", "contexts")} that the plan lists under "stays"`);
  await erasures.finish();
  if (gaps.size > 0) throw new Ended(1);
}

async function planOfGiven(reader: Reader, id: string, options: PlanOptions): Promise<Plan> {
  const { id: main = id, source } = (await identify(reader.port, id)) ?? {};
  const given = JSON.stringify(id);
  if (main !== id)
    throw new UsageError(`${given} is a part of the conversation ${JSON.stringify(main)}; give that to --conversation`);
  const plan = await planOf(reader, { id, source }, options);
  if (source !== undefined || plan.parts.some(({ role, isErased }) => role !== "main" || isErased)) return plan;
  if (plan.parts.length === 0) throw new UsageError(`there is no context ${given}; "conversations" lists them`);
  throw new UsageError(`${given} is no conversation; to erase the context, leave out --conversation`);
}

async function plansOfUser(reader: Reader, user: string, options: PlanOptions): Promise<Plan[]> {
  const plans = new Map<string, Plan>();
  for (const id of await conversationsOf(reader, user)) {
    const plan = await planOf(reader, { id }, options);
    plans.set(plan.id, plan);
  }
  return [...plans.values()];
}

async function conversationsOf({ client, signal, onGap }: Reader, user: string): Promise<string[]> {
  const { conversations, gaps } = await client.conversations({ user, byId: true, limit: Infinity, signal });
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
    if (part.isWithheld) missing.add(`read:${part.contextId}`);
    else if (!part.isErased && !mayErase(scopes, part)) missing.add(`erase:${part.contextId}`);
  }
  if (missing.size === 0) return;
  const more = missing.size > 5 ? ` and ${missing.size - 5} more` : "";
  throw refused("SCOPE_MISSING", `the erasure needs the scopes ${scopesText([...missing].slice(0, 5))}${more}`);
}

interface Preview {
  readonly plans: readonly Plan[];
  readonly stays: readonly Related[];
  readonly gaps: readonly string[];
}

function entriesOf({ ranges, size }: Part): bigint | undefined {
  return ranges?.reduce((sum, { from, to }) => sum + to - from + 1n, 0n) ?? size;
}

function planJson({ plans, stays, gaps }: Preview): string {
  const conversations = plans.map(({ id, parts }) => ({
    id,
    parts: parts.map((part) => {
      const { contextId, role, ranges, sharedWith = [], commonSpans = 0, isErased = false } = part;
      const [entries, whole] = [entriesOf(part)?.toString(), ranges === undefined];
      return { contextId, role, entries, whole, erased: isErased, sharedWith, commonSpans };
    }),
  }));
  return `${withoutControls(JSON.stringify({ conversations, stays, gaps }))}\n`;
}

function planText({ plans, stays, gaps }: Preview): string {
  const lines = [
    ...(plans.length === 0 ? ["no conversation names this user"] : []),
    ...plans.flatMap(({ id, parts }) => [`conversation ${id}`, ...parts.map(partLine)]),
    ...stays.map(({ contextId, why }) => `stays: ${contextId} (${why})`),
    ...gaps.map((gap) => `incomplete: ${gap}`),
  ];
  return lines.map((line) => `${escapeText(line)}\n`).join("");
}

function partLine(part: Part): string {
  const { contextId, role, ranges, sharedWith = [], commonSpans = 0, isErased } = part;
  const some = ranges === undefined ? "all entries" : countText(entriesOf(part) ?? 0);
  const line = `  ${role.padEnd(8)} ${contextId}: ${isErased ? "already erased" : some}`;
  if (sharedWith.length === 0) return line;
  const others = sharedWith.join(", ");
  if (ranges === undefined) return `${line}, also those of ${others}`;
  const common = commonSpans === 0 ? "" : ` and ${countText(commonSpans, "common span", "common spans")}`;
  return `${line}; shared: the records of ${others}${common} stay, unless you add --whole-traces`;
}
