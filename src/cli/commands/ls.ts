import { limits } from "../../core/limits.ts";
import type { ContextInfo } from "../../gen/converge/ledger/v1/ledger_pb.ts";
import { type Grammar, type OptionsOf, serverCommand } from "../command.ts";
import { noContextsText, notify } from "../notices.ts";
import { count } from "../options.ts";
import { printAnswer } from "../print.ts";
import type { Session } from "../session.ts";
import { escapeText, row, timeText } from "../text.ts";

const grammar = {
  description: "list contexts by id, or by last change",
  arguments: [
    ["[PREFIX]", "only contexts whose ids begin with this; 'PREFIX*' means the same", { default: "" }],
  ],
  options: {
    "-n, --limit <N>": { help: "at most this many", parse: count },
    "--start-after <CTX>": "only contexts after this id",
    "-t, --recent": { help: "by last change, the newest first", conflicts: ["startAfter"] },
    "--page-token <TOKEN>": {
      help: "continue a list by last change; implies --recent",
      implies: { recent: true },
      conflicts: ["startAfter"],
    },
  },
  examples: `
Examples:
  converge-ledger ls
  converge-ledger ls agents/ -n 100
  converge-ledger ls threads/ --recent -n 20
  converge-ledger ls --json

Text columns, separated by tabs: context, newest sequence, bytes, time of the newest entry.`,
} as const satisfies Grammar;

/** `ls [PREFIX]`: lists contexts. */
export const lsCommand = serverCommand(grammar, async (session, given, options) => {
  const { client, signal } = session;
  const { listedPrefix } = await import("../../client/context-pattern.ts");
  const prefix = await listedPrefix(session, given);
  if (options.recent === true) return await printRecent(session, prefix, options);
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

async function printRecent(
  session: Session,
  prefix: string,
  options: OptionsOf<typeof grammar>,
): Promise<void> {
  const { client, signal } = session;
  const unanswered = new Set<string>();
  let { limit: left = Infinity, pageToken = "" } = options;
  const isContinued = pageToken !== "";
  let isEmpty = (prefix !== "" || isContinued) && left > 0;
  while (left > 0) {
    const limit = Math.min(left, limits.listContextsMax);
    const page = await client.listRecent({ prefix, pageToken, limit, signal });
    for (const context of page.contexts) await printAnswer(session, context, contextLine);
    for (const node of page.unanswered) unanswered.add(node);
    isEmpty &&= page.contexts.length === 0;
    pageToken = page.nextPageToken;
    left = pageToken === "" ? 0 : left - limit;
  }
  if (isEmpty)
    await notify(
      session,
      "empty",
      isContinued ? "no contexts follow this page token" : noContextsText(prefix),
    );
  if (pageToken !== "")
    await notify(session, "next-page", `for the next page, add --page-token ${pageToken}`, { pageToken });
  if (unanswered.size > 0) await tellUnanswered(session, [...unanswered]);
}

async function tellUnanswered(session: Session, nodes: readonly string[]): Promise<void> {
  const names = nodes.map(escapeText).join(", ");
  const silent = nodes.length === 1 ? `node ${names} did not answer` : `nodes ${names} did not answer`;
  await notify(session, "unanswered", `${silent}; contexts stored only there are not listed`, { nodes });
}

function contextLine({ contextId, latestSequence, bytes, lastAppendedAtNs }: ContextInfo): string {
  return row([escapeText(contextId), latestSequence, bytes, timeText(lastAppendedAtNs)]);
}
