import type { ContextPage } from "../../record/ledger/ledger-api.ts";
import { checkListLimit } from "../../record/ledger/request-checks.ts";
import type { ListRange } from "../../record/ledger/store-port.ts";
import { notExchanged } from "../replication/refusals.ts";
import { askNode } from "./call-codecs.ts";
import { forwardedList } from "./calls.ts";
import type { ClusterParts } from "./cluster-parts.ts";
import { canDoWithout } from "./missing-nodes.ts";

/** Unlike a list it counts entries that a node does not know to be committed, as after a crash. */
export const forwardedCensus: typeof forwardedList = { ...forwardedList, method: "census" };

export function ownCensus({ stored, local }: ClusterParts, range: ListRange): Promise<ContextPage> {
  checkListLimit(range.limit);
  return stored?.(range) ?? local.list(range);
}

/** Returns pages of what the nodes store, and the names of those that are missed. */
export async function censusPages(
  parts: ClusterParts,
  range: ListRange,
): Promise<{ pages: ContextPage[]; unanswered: string[] }> {
  const { view, relays, timing } = parts;
  if (!view.hasExchanged) throw notExchanged();
  const silent = new Set<string>();
  const ask = async (nodeId: string): Promise<ContextPage[]> => {
    if (nodeId === view.selfId) return [await ownCensus(parts, range)];
    const page =
      view.isAlive(nodeId) && !silent.has(nodeId)
        ? await askNode(relays, nodeId, forwardedCensus, range, { timeoutMs: timing.listMs }).catch(
            () => undefined,
          )
        : undefined;
    if (page !== undefined) return [page];
    silent.add(nodeId);
    return [];
  };
  const round = (): Promise<ContextPage[][]> => Promise.all(view.roster().map(ask));
  // A context that moves between two nodes while they answer is found the second time.
  const pages = [await round(), await round()].flat(2);
  const missed = canDoWithout([...silent], parts) ? [] : [...silent];
  return { pages, unanswered: missed.map((nodeId) => view.nameOf(nodeId)).sort() };
}
