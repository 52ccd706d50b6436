/**
 * Asks all nodes for a page of their contexts. A node lists only the entries that it knows to be committed, and after a crash or
 * without the leader that may be fewer than were acknowledged. So it also names the contexts of which it stores more, and these are
 * looked up like any read.
 *
 * @module
 */

import type { ContextInfo, ContextPage, UncommittedTail } from "../../record/ledger/ledger-api.ts";
import { longestCopies } from "../../record/ledger/recent-lists.ts";
import type { ListRange } from "../../record/ledger/store-port.ts";
import { inLanes } from "../../system/in-lanes.ts";
import { within } from "../../system/tasks/within.ts";
import { notExchanged } from "../replication/refusals.ts";
import { hasReason } from "../rules/failures.ts";
import { type AskedCall, askNode } from "./call-codecs.ts";
import type { ClusterParts } from "./cluster-parts.ts";
import { dispensableNode, unlessSkipped } from "./missing-nodes.ts";
import { notCurrent } from "./outcomes.ts";

type Listed = Pick<ContextPage, "contexts" | "tails">;

/** What a node says beside its page. */
export interface TailReport {
  readonly report?:
    | {
        readonly tails: readonly UncommittedTail[];
        /** The contexts of the tails that it leads, and of which its page shows all that was acknowledged. */
        readonly led: readonly string[];
      }
    | undefined;
}

export interface ListQuestion<Range, Page> extends Pick<
  ListRange,
  "withErased" | "asksAllNodes" | "withoutNodes"
> {
  readonly call: AskedCall<Range, Page & TailReport>;
  readonly range: Range;
  readonly ownPage: () => Promise<Page>;
  /** Includes every acknowledged entry. */
  readonly describe: (contextId: string) => Promise<ContextInfo>;
}

export interface NodeLists<Page> {
  readonly pages: readonly Page[];
  /** The contexts that may be longer than any page says. */
  readonly described: readonly ContextInfo[];
  /** The names of the nodes whose entries may be missing. */
  readonly unanswered: readonly string[];
}

const describeLanes = 16;

export function withReport<Page extends Listed>(
  { routing, local }: ClusterParts,
  page: Page,
): Page & TailReport {
  const { contexts, tails = [] } = page;
  const shown = new Map(contexts.map(({ contextId, head }) => [contextId, head.latest]));
  // The page may have been read before this node settled as the leader, and learned what is committed.
  const isLed = (contextId: string): boolean =>
    routing.isCurrent(contextId) &&
    (local.readableSizeOf(contextId) ?? Infinity) <= (shown.get(contextId) ?? 0);
  const led = tails.map(({ contextId }) => contextId).filter(isLed);
  return { ...page, report: { tails, led } };
}

/** Asks a silent node, or names a dead one, only if the others cannot show that their list is complete. */
export async function listsOfAll<Range, Page extends Listed>(
  parts: ClusterParts,
  question: ListQuestion<Range, Page>,
): Promise<NodeLists<Page>> {
  const { view } = parts;
  const { withoutNodes = [] } = question;
  const others = view.roster().filter((nodeId) => nodeId !== view.selfId && !withoutNodes.includes(nodeId));
  // It has left, or has not found its cluster yet: nobody says here what there is.
  if (!view.hasExchanged && others.length === 0) throw notExchanged();
  if (question.asksAllNodes === true) return await listsOf(parts, question, others);
  const canSkip = (): boolean => dispensableNode(parts) !== undefined;
  const ofAll = canSkip() ? undefined : listsOf(parts, question, others);
  return (
    (ofAll && (await unlessSkipped(parts, ofAll, canSkip))) ??
    (await listsWithoutAbsent(parts, question, others)) ??
    (await (ofAll ?? listsOf(parts, question, others)))
  );
}

/** Returns undefined unless the lists are complete. */
async function listsWithoutAbsent<Range, Page extends Listed>(
  parts: ClusterParts,
  question: ListQuestion<Range, Page>,
  others: readonly string[],
): Promise<NodeLists<Page> | undefined> {
  const skipped = dispensableNode(parts);
  // A look-up may wait for the absent node, as a context's leader.
  const describe = (contextId: string): Promise<ContextInfo> =>
    within(parts.clock, parts.timing.readRetryMs, question.describe(contextId), () =>
      Promise.reject(notCurrent(undefined)),
    );
  const lists = await listsOf(
    parts,
    { ...question, describe },
    others.filter((nodeId) => nodeId !== skipped),
  );
  return lists.unanswered.length === 0 ? lists : undefined;
}

async function listsOf<Range, Page extends Listed>(
  parts: ClusterParts,
  { call, range, ownPage, describe, withErased = false }: ListQuestion<Range, Page>,
  others: readonly string[],
): Promise<NodeLists<Page & TailReport>> {
  const { view, relays, timing } = parts;
  const pageOf = async (nodeId: string): Promise<(Page & TailReport) | undefined> => {
    if (nodeId === view.selfId) return withReport(parts, await ownPage());
    if (!view.isAlive(nodeId)) return undefined;
    return await askNode(relays, nodeId, call, range, { timeoutMs: timing.listMs }).catch(() => undefined);
  };
  const nodeIds = [view.selfId, ...others];
  const answers = await Promise.all(nodeIds.map(pageOf));
  const pages = answers.filter((page) => page !== undefined);
  // A list that names a node is incomplete anyway, and the look-ups might wait for that node.
  const { infos, failed } = await lookUp(pages.length === nodeIds.length ? doubtfulIn(pages) : [], describe);
  const isLacking = (page: TailReport | undefined): boolean =>
    page === undefined || (page.report?.tails ?? []).some(({ contextId }) => failed.has(contextId));
  return {
    pages,
    described: infos.filter(({ head, hiddenAt = 0 }) => head.latest > (withErased ? 0 : hiddenAt)),
    unanswered: nodeIds.flatMap((nodeId, at) => (isLacking(answers[at]) ? [view.nameOf(nodeId)] : [])).sort(),
  };
}

/** Returns the contexts with stored entries that no page has, and that no leader accounts for. */
function doubtfulIn(pages: readonly (Listed & TailReport)[]): string[] {
  const tails = pages.flatMap(({ report }) => report?.tails ?? []);
  if (tails.length === 0) return [];
  const listed = new Map(longestCopies(pages).map(({ contextId, head }) => [contextId, head.latest]));
  const longer = tails.filter(({ contextId, stored }) => stored > (listed.get(contextId) ?? 0));
  const led = new Set(pages.flatMap(({ report }) => report?.led ?? []));
  return [...new Set(longer.map(({ contextId }) => contextId)).difference(led)];
}

/** Stops at the first failure, because each further one could take as long. */
async function lookUp(
  contextIds: readonly string[],
  describe: (contextId: string) => Promise<ContextInfo>,
): Promise<{ infos: ContextInfo[]; failed: Set<string> }> {
  const infos: ContextInfo[] = [];
  const failed = new Set<string>();
  await inLanes(contextIds, describeLanes, async (contextId) => {
    try {
      if (failed.size === 0) infos.push(await describe(contextId));
    } catch (error) {
      if (!hasReason(error, "CONTEXT_NOT_FOUND")) failed.add(contextId);
    }
  });
  return { infos, failed };
}
