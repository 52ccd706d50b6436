import { defined } from "../../core/defined.ts";
import type { Fork } from "../../gen/converge/ledger/v1/cluster_pb.ts";
import { type Grammar, serverCommand } from "../command.ts";
import { sayWhyEmpty } from "../notices.ts";
import { refusePattern } from "../patterns.ts";
import { printAnswer } from "../print.ts";
import { epochText, escapeText, row, timeText } from "../text.ts";

const grammar = {
  description: "list forks: conflicting histories of a context, and how each was resolved",
  arguments: [["[CTX]", "only those of this context"]],
  options: { "--hashes": "with --json: the content hashes of the superseded entries" },
  examples: `
Examples:
  converge-ledger forks
  converge-ledger forks demo --json --hashes

A fork is two different histories of one context, as after a partition with --write-copies 1. One of them wins, and the entries
of the other are appended to it with the same ids. A context without forks prints nothing.

Text columns, separated by tabs: context, last sequence in both, superseded entries, epoch of the winning history, epoch of the
other, when it was found, and "pending" while this node has superseded entries that may not be re-appended yet.`,
} as const satisfies Grammar;

/** `forks [CTX]`: lists histories that differed. */
export const forksCommand = serverCommand(grammar, async (session, contextId, options) => {
  const { client, signal } = session;
  if (contextId !== undefined) await refusePattern(session, contextId);
  let isEmpty = true;
  const range = { signal, hashes: options.hashes ?? false, ...defined({ contextId }) };
  for await (const fork of client.cluster.forks(range)) {
    isEmpty = false;
    await printAnswer(session, fork, forkLine);
  }
  if (isEmpty && contextId !== undefined) await sayWhyEmpty(session, { contextId });
});

function forkLine({ contextId, afterSequence, entries, winner, loser, foundAtNs, pending }: Fork): string {
  const histories = [epochText(winner), epochText(loser), timeText(foundAtNs)];
  return row([escapeText(contextId), afterSequence, entries, ...histories, pending ? "pending" : ""]);
}
