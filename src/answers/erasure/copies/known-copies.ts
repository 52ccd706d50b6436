/**
 * The copies outside its chats that are known to be the subject's. Each is erased, or makes this erasure and its repetitions
 * incomplete.
 *
 * @module
 */

import { commandLine } from "../../../core/command-line.ts";
import type { Plan } from "../model/chat.ts";
import { hasEntry, type KnownCopy, type Part } from "../model/parts.ts";
import type { Erasure, ErasurePort } from "../model/port.ts";
import { keyOf, takesRelated } from "../model/request.ts";
import { sharesMessages } from "./forks.ts";
import type { Stays } from "./stays.ts";
import { mayErase, mayRead } from "../model/reads.ts";
import { folderOf } from "../model/names.ts";

const contentsOfKind = { items: "items of the user", logs: "evaluations of the erased answers" };

/** Returns the parts that the caller may take, and the copies that stay. It adds what earlier attempts have left. */
export async function divideCopies(
  erasure: Erasure,
  plans: readonly Plan[],
  found: { readonly parts: readonly Part[]; readonly forks: readonly KnownCopy[] },
  stays: Stays,
): Promise<{ parts: Part[]; copies: KnownCopy[] }> {
  const { port, discloses = false } = erasure;
  const mayTake = ({ contextId }: { readonly contextId: string }): boolean =>
    mayRead(port, contextId) && (discloses || mayErase(port, contextId));
  const [parts, copies] = [found.parts.filter(mayTake), [...found.forks]];
  for (const { contextId, role, ranges, entries = 1n } of found.parts.filter((part) => !mayTake(part)))
    for (const range of ranges ?? [{ from: 1n, to: entries }])
      copies.push({ ...range, contextId, kind: role === "items" ? "items" : "logs" });
  const fresh = Map.groupBy(found.parts, ({ contextId }) => contextId);
  for (const copy of await recalled(erasure, plans)) {
    const { contextId, kind, from, to } = copy;
    if (fresh.get(contextId)?.some((part) => hasEntry(part, from))) continue;
    if (kind === "shared" || !mayTake(copy)) copies.push(copy);
    else parts.push({ contextId, role: kind, ranges: [{ from, to }] });
  }
  for (const { contextId, kind } of copies)
    if (kind === "shared") await stays.add("copy", contextId, sharesMessages);
  return { parts, copies: discloses ? [] : copies };
}

/** Another application's user with the same id has other copies. */
async function recalled(erasure: Erasure, plans: readonly Plan[]): Promise<KnownCopy[]> {
  const { port, request } = erasure;
  const copies = await Array.fromAsync(keysOf(erasure, plans), (subject) => port.copies.recall(subject));
  return copies
    .flat()
    .filter(({ prefix }) => prefix.startsWith(request.prefix ?? "") && port.mayReadWithin(prefix))
    .filter(({ kind }) => kind === "logs" || takesRelated(request));
}

/** Call it before the chats are erased. */
export async function rememberCopies(
  erasure: Erasure,
  plans: readonly Plan[],
  copies: readonly KnownCopy[],
): Promise<void> {
  const { port, request } = erasure;
  const prefix = request.user === undefined ? "" : (request.prefix ?? folderOf(plans[0]?.id ?? ""));
  const remembered = copies.map((copy) => ({ ...copy, prefix }));
  for (const subject of keysOf(erasure, plans)) await port.copies.remember(subject, remembered);
}

/** A chat may be asked for again by its other id. A chat that `also` chooses is no subject of its own. */
function keysOf({ request }: Erasure, plans: readonly Plan[]): Set<string> {
  const { user, conversationId } = request;
  if (conversationId === undefined) return new Set(user === undefined ? [] : [keyOf(request)]);
  const ids = [conversationId, ...plans.map(({ id }) => id)];
  return new Set(ids.map((id) => keyOf({ conversationId: id })));
}

/** Names no context that the caller may not read. */
export function copyGap(port: ErasurePort, { contextId, kind }: KnownCopy): string {
  if (!mayRead(port, contextId)) {
    const what = kind === "shared" ? "a fork with the same messages stays" : `${contentsOfKind[kind]} stay`;
    return `${what} where this token may not read; repeat the erasure with wider scopes`;
  }
  if (kind !== "shared")
    return `${contentsOfKind[kind]} stay in ${contextId}; repeat the erasure with the scope erase:${contextId}`;
  const command = commandLine(["converge-ledger", "erase", "--conversation", contextId]);
  return `${contextId} has the same messages, and stays; keep it with --no-related, or erase all of it: ${command}`;
}
