/**
 * `erase --conversation` and `erase --user`.
 *
 * @module
 */

import { covers, onAll, onContext, parseScopes, type Scopes } from "../../access/scopes.ts";
import { refused } from "../../core/reasons.ts";
import { withoutControls } from "../../core/utf8.ts";
import { Ended, UsageError } from "../errors.ts";
import { notify } from "../notices.ts";
import type { Session } from "../session.ts";
import { countText, escapeText, scopesText } from "../text.ts";
import { type ErasureOptions, Erasures } from "./erasures.ts";
import type { Part } from "./parts.ts";
import { type Plan, planOf } from "./plan.ts";
import { type Reader, stateOf } from "./reads.ts";
import { relatedContexts } from "./related.ts";

export interface ConversationOptions extends ErasureOptions {
  readonly conversation?: string;
  readonly user?: string;
  readonly wholeTraces?: boolean;
  readonly dryRun?: boolean;
}

/** How often a conversation is planned again while it gets new entries. */
const roundsMax = 6;

export async function eraseConversations(session: Session, options: ConversationOptions): Promise<void> {
  const { client, signal, io, json } = session;
  const { conversation = "", user } = options;
  if (user === "") throw new UsageError("--user is empty; give the user's id");
  const gaps = new Set<string>();
  const onGap = gaps.add.bind(gaps);
  const onUnanswered = (nodes: readonly string[]): void => {
    for (const node of nodes) onGap(`the node ${node} did not answer; repeat the command when it is back`);
  };
  const reader: Reader = { client, signal, onGap, onUnanswered };
  const scopes = parseScopes((await client.access.whoAmI({ signal })).scopes);
  const plans: Plan[] = [];
  for (const id of user === undefined ? [conversation] : await conversationsOf(reader, user))
    plans.push(await planOf(reader, id, options));
  const related = await relatedContexts(reader, plans, user);
  if (user !== undefined && !covers(scopes, onAll("read")))
    await notify(session, "limited", "only the contexts that this token may read were searched");
  await io.stdout.write(json ? planJson(plans, related, [...gaps]) : planText(plans, related, [...gaps]));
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
      const next = await planOf(reader, first.id, { ...options, earlier: first });
      requireScopes(scopes, [next]);
      parts = next.parts.filter(({ isErased }) => !isErased);
    }
  };
  for (const plan of plans) await carryOut(plan);
  const late = user === undefined || plans.length === 0 ? [] : await conversationsOf(reader, user);
  for (const id of late) onGap(`${id} has entries of this user that came after the plan; repeat the command`);
  for (const gap of gaps) await notify(session, "incomplete", `incomplete: ${escapeText(gap)}`);
  await erasures.finish();
  if (gaps.size > 0) throw new Ended(1);
}

async function conversationsOf({ client, signal, onGap }: Reader, user: string): Promise<string[]> {
  const { conversations, gaps } = await client.conversations({ user, byId: true, limit: Infinity, signal });
  for (const gap of gaps) onGap(gap);
  return conversations.map(({ id }) => id);
}

/** Stops before a part that has changed since the plan: a trace may be shared by now, and a pointer may be new. */
async function eraseParts(reader: Reader, erasures: Erasures, parts: readonly Part[]): Promise<void> {
  for (const { contextId, role, ranges, readThrough, isErased } of parts) {
    if (readThrough !== undefined && (await stateOf(reader, contextId))?.size !== readThrough) return;
    for (const range of ranges ?? ["all" as const]) {
      const { toSequence } = await erasures.erase(contextId, range);
      if (role === "trace" && !isErased && toSequence > (readThrough ?? toSequence))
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
  const missing = plans.flatMap(({ withheld, parts }) => [
    ...withheld.map((contextId) => `read:${contextId}`),
    ...parts
      .filter((part) => !part.isErased && !mayErase(scopes, part))
      .map((part) => `erase:${part.contextId}`),
  ]);
  const distinct = [...new Set(missing)];
  if (distinct.length === 0) return;
  const more = distinct.length > 5 ? ` and ${distinct.length - 5} more` : "";
  throw refused("SCOPE_MISSING", `the erasure needs the scopes ${scopesText(distinct.slice(0, 5))}${more}`);
}

function entriesOf({ ranges, size }: Part): bigint | undefined {
  return ranges?.reduce((sum, { from, to }) => sum + to - from + 1n, 0n) ?? size;
}

function planJson(plans: readonly Plan[], related: ReadonlyMap<string, string>, gaps: string[]): string {
  const conversations = plans.map(({ id, parts }) => ({
    id,
    parts: parts.map((part) => {
      const { contextId, role, ranges, sharedWith = [], commonSpans = 0, isErased = false } = part;
      const [entries, whole] = [entriesOf(part)?.toString(), ranges === undefined];
      return { contextId, role, entries, whole, erased: isErased, sharedWith, commonSpans };
    }),
  }));
  const stays = Array.from(related, ([contextId, why]) => ({ contextId, why }));
  return `${withoutControls(JSON.stringify({ conversations, stays, gaps }))}\n`;
}

function planText(plans: readonly Plan[], related: ReadonlyMap<string, string>, gaps: string[]): string {
  const lines = [
    ...(plans.length === 0 ? ["no conversation names this user"] : []),
    ...plans.flatMap(({ id, parts }) => [`conversation ${id}`, ...parts.map(partLine)]),
    ...Array.from(related, ([contextId, why]) => `stays: ${contextId} (${why})`),
    ...gaps.map((gap) => `not read: ${gap}`),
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
