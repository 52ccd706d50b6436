import { Command } from "commander";
import { defined } from "../../core/defined.ts";
import type { Fork } from "../../gen/converge/ledger/v1/cluster_pb.ts";
import type { CliIo } from "../cli-io.ts";
import { sayWhyEmpty } from "../notices.ts";
import { refusePattern } from "../patterns.ts";
import { printAnswer } from "../print.ts";
import { serverCommand, type Session, type SessionOptions } from "../session.ts";
import { epochText, escapeText, row, timeText } from "../text.ts";

interface ForksOptions extends SessionOptions {
  readonly hashes?: boolean;
}

const examples = `
Examples:
  converge-ledger forks
  converge-ledger forks demo --json --hashes

A fork is two different histories of one context, as after a partition with --write-copies 1. One of them wins, and the entries
of the other are appended to it with the same ids. A context without forks prints nothing.

Text columns, separated by tabs: context, last sequence in both, superseded entries, epoch of the winning history, epoch of the
other, when it was found, and "pending" while this node has superseded entries that may not be re-appended yet.`;

/** `forks [CTX]`: lists histories that differed. */
export function forksCommand(io: CliIo): Command {
  const command = new Command("forks")
    .description("list forks: conflicting histories of a context, and how each was resolved")
    .argument("[CTX]", "only those of this context")
    .option("--hashes", "with --json: the content hashes of the superseded entries");
  return serverCommand(io, command, examples, listForks);
}

async function listForks(
  session: Session,
  contextId: string | undefined,
  options: ForksOptions,
): Promise<void> {
  const { client, signal } = session;
  if (contextId !== undefined) await refusePattern(session, contextId);
  let isEmpty = true;
  const range = { signal, hashes: options.hashes ?? false, ...defined({ contextId }) };
  for await (const fork of client.cluster.forks(range)) {
    isEmpty = false;
    await printAnswer(session, fork, forkLine);
  }
  if (isEmpty && contextId !== undefined) await sayWhyEmpty(session, { contextId });
}

function forkLine({ contextId, afterSequence, entries, winner, loser, foundAtNs, pending }: Fork): string {
  const histories = [epochText(winner), epochText(loser), timeText(foundAtNs)];
  return row([escapeText(contextId), afterSequence, entries, ...histories, pending ? "pending" : ""]);
}
