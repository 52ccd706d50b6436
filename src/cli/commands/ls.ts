import { Command } from "commander";
import type { ContextInfo } from "../../gen/converge/ledger/v1/ledger_pb.ts";
import type { CliIo } from "../cli-io.ts";
import { noContextsText, notify } from "../notices.ts";
import { count } from "../options.ts";
import { printAnswer } from "../print.ts";
import { serverCommand, type Session, type SessionOptions } from "../session.ts";
import { escapeText, row, timeText } from "../text.ts";

interface LsOptions extends SessionOptions {
  readonly limit?: number;
  readonly startAfter?: string;
}

const examples = `
Examples:
  converge-ledger ls
  converge-ledger ls agents/ -n 100
  converge-ledger ls --json

Text columns, separated by tabs: context, newest sequence, bytes, time of the newest entry.`;

/** `ls [PREFIX]`: lists contexts. */
export function lsCommand(io: CliIo): Command {
  const command = new Command("ls")
    .description("list contexts in the byte order of their ids")
    .argument("[PREFIX]", "only contexts whose ids begin with this; 'PREFIX*' means the same", "")
    .option("-n, --limit <N>", "at most this many", count)
    .option("--start-after <CTX>", "only contexts after this id");
  return serverCommand(io, command, examples, async (session, given: string, options: LsOptions) => {
    const { client, signal } = session;
    const { listedPrefix } = await import("../../client/context-pattern.ts");
    const prefix = await listedPrefix(session, given);
    const { limit = Infinity, startAfter = "" } = options;
    const unanswered = new Set<string>();
    const onUnanswered = (nodes: readonly string[]): void => nodes.forEach((node) => unanswered.add(node));
    let isEmpty = true;
    for await (const context of client.list({ prefix, startAfter, limit, signal, onUnanswered })) {
      isEmpty = false;
      await printAnswer(session, context, contextLine);
    }
    if (isEmpty && prefix !== "" && startAfter === "") await notify(session, "empty", noContextsText(prefix));
    if (unanswered.size > 0) await tellUnanswered(session, [...unanswered]);
  });
}

async function tellUnanswered(session: Session, nodes: readonly string[]): Promise<void> {
  const names = nodes.map(escapeText).join(", ");
  const silent = nodes.length === 1 ? `node ${names} did not answer` : `nodes ${names} did not answer`;
  await notify(session, "unanswered", `${silent}; contexts stored only there are not listed`, { nodes });
}

function contextLine({ contextId, latestSequence, bytes, lastAppendedAtNs }: ContextInfo): string {
  return row([escapeText(contextId), latestSequence, bytes, timeText(lastAppendedAtNs)]);
}
