import {
  ChangedContextsAnswerSchema,
  ChangedContextsRequestSchema,
} from "../../gen/converge/peer/v1/forward_pb.ts";
import type { ChangedRange, ChangeReport } from "../../record/ledger/ledger-api.ts";
import { askNode, type ForwardedCall, mapped, plain } from "./call-codecs.ts";
import type { ClusterParts } from "./cluster-parts.ts";
import { skippableNode } from "./missing-nodes.ts";

/** Asks a node which of its own contexts have changed. */
export const forwardedChangedContexts: ForwardedCall<ChangedRange, ChangeReport> = {
  method: "changed-contexts",
  question: plain(ChangedContextsRequestSchema),
  answer: mapped(
    ChangedContextsAnswerSchema,
    (report) => ({ ...report, known: report.changed !== undefined }),
    ({ mark, known, changed, unsettled }) => ({ mark, changed: known ? changed : undefined, unsettled }),
  ),
};

/** The mark of a node that is down. Its contexts count as changed once when it goes, and once when it returns. */
const down = "down";
const unknown: ChangeReport = { mark: "", changed: undefined, unsettled: [] };

/** Joins the reports of all nodes. The mark is JSON with the mark of each node. */
export async function changedOnAllNodes(parts: ClusterParts, range: ChangedRange): Promise<ChangeReport> {
  const { local, view, relays, timing } = parts;
  const skipped = skippableNode(parts);
  const marks = new Map(JSON.parse(range.since || "[]") as [string, string][]);
  const nodeIds = [...new Set([view.selfId, ...view.roster()])];
  const reportOf = async (nodeId: string): Promise<ChangeReport> => {
    const own = { ...range, since: marks.get(nodeId) ?? "" };
    if (nodeId === view.selfId) return await local.changedContexts(own);
    if (!view.isAlive(nodeId))
      return { mark: down, changed: own.since === down ? [] : undefined, unsettled: [] };
    // The other replicas report the same changes.
    if (nodeId === skipped) return { mark: own.since, changed: [], unsettled: [] };
    return await askNode(relays, nodeId, forwardedChangedContexts, own, { timeoutMs: timing.listMs }).catch(
      () => unknown,
    );
  };
  const reports = await Promise.all(nodeIds.map(reportOf));
  const isKnown = marks.size === nodeIds.length && reports.every(({ changed }) => changed !== undefined);
  return {
    mark: JSON.stringify(reports.map(({ mark }, index) => [nodeIds[index], mark])),
    changed: isKnown ? reports.flatMap(({ changed }) => changed ?? []) : undefined,
    unsettled: reports.flatMap(({ unsettled }) => unsettled),
  };
}
