import type { ConversationSummary } from "../../client/conversations.ts";
import { limits } from "../../core/limits.ts";
import { reservedPrefix } from "../../core/own-contexts.ts";
import { type Grammar, serverCommand } from "../command.ts";
import { UsageError } from "../errors.ts";
import { notify, notRecordedText } from "../notices.ts";
import { countUpTo } from "../options.ts";
import { BarLine } from "../progress.ts";
import { pointInTime } from "../selection-options.ts";
import type { Session } from "../session.ts";
import { escapeText, row, secondText, table, textOrDash } from "../text.ts";

const heading = [
  "CONVERSATION",
  "CHANGED",
  "SOURCE",
  "USER",
  "TURNS",
  "TOKENS",
  "FAILURES",
  "TITLE OR FIRST QUESTION",
];

const grammar = {
  description: "list conversations, the newest first",
  takesLong: true,
  arguments: [
    ["[PREFIX]", "only conversations whose ids begin with this; 'PREFIX*' means the same", { default: "" }],
  ],
  options: {
    "--user <ID>": "only those of this user",
    "--source <SOURCE>":
      "only those of langgraph, openai-agents, claude, pydantic-ai, adk, ai-sdk, codex, gemini, plain or otel",
    "--since <TIME>": {
      help: "only those last changed since 2d, today or a time like 2026-12-24T18:30",
      parse: pointInTime,
    },
    "--until <TIME>": { help: "only those last changed before this time", parse: pointInTime },
    "--failed": "only those in which a tool call, a model call or a run has failed",
    "-n, --limit <N>": {
      help: "at most this many",
      parse: countUpTo("--limit", limits.conversationsMax),
      default: limits.conversationsDefault,
    },
    "--all": "list all, whatever the limit",
    "--page-token <TOKEN>": "continue a list",
  },
  examples: `
Examples:
  converge-ledger conversations
  converge-ledger conversations --failed --since today
  converge-ledger conversations otel/ --user user-7 --all --json

Text columns, separated by tabs unless in a terminal: conversation, last change, source, user, turns, tokens, failures,
first question. A terminal shows the title instead, if there is one.
"converge-ledger show CTX" prints a conversation. "converge-ledger senders" tells why one is missing or incomplete.`,
} as const satisfies Grammar;

/** `conversations [PREFIX]`: lists conversations. */
export const conversationsCommand = serverCommand(grammar, async (session, given, flags) => {
  const { client, io, json, signal } = session;
  const { user, source, since, until, failed } = flags;
  if (user === "") throw new UsageError("--user is empty; give a user's id, or leave it out");
  if (since !== undefined && until !== undefined && since > until)
    throw new UsageError("--since is later than --until; give the earlier time as --since");
  const { listedPrefix } = await import("../../client/context-pattern.ts");
  const filters = { prefix: await listedPrefix(session, given), user, source, since, until, failed, signal };
  const limit = flags.all === true ? limits.conversationsMax : flags.limit;
  let { pageToken = "" } = flags;
  let isEmpty = true;
  let lacksText = false;
  await using progress = new BarLine(io.stderr);
  const onProgress = (examined: number): Promise<void> =>
    progress.draw(() => `looked at ${examined} contexts`);
  do {
    const page = await client.conversations({ ...filters, limit, pageToken, onProgress });
    const { conversations, gaps } = page;
    await progress.clear();
    if (json) await io.stdout.write(conversations.map((each) => `${JSON.stringify(each)}\n`).join(""));
    else if (!io.stdout.isTerminal) await io.stdout.write(conversations.map(lineOf).join(""));
    else if (conversations.length > 0) await io.stdout.write(tableOf(conversations));
    for (const gap of gaps) await notify(session, "incomplete", `incomplete: ${escapeText(gap)}`);
    isEmpty &&= conversations.length === 0;
    lacksText ||= conversations.some(({ firstQuestion }) => firstQuestion === "(not recorded)");
    pageToken = page.nextPageToken;
  } while (flags.all === true && pageToken !== "");
  const isFiltered = [given, user, source, since, until, failed, flags.pageToken].some(Boolean);
  if (isEmpty) await notify(session, "empty", await emptyText(session, isFiltered));
  if (lacksText) await notify(session, "not-recorded", notRecordedText);
  if (pageToken !== "")
    await notify(session, "next-page", `for the next page, add --page-token ${pageToken}`, { pageToken });
});

async function emptyText(session: Session, isFiltered: boolean): Promise<string> {
  const [ls, senders] = ['"converge-ledger ls" lists all contexts', '"converge-ledger senders"'];
  if (isFiltered) return `no conversation matches; ${ls}, and ${senders} what each source lacks`;
  return (await hasData(session))
    ? `data has arrived, but none of it is a conversation; ${senders} tells why`
    : `there is no conversation yet; ${ls}, and ${senders} what to check`;
}

async function hasData({ client, signal }: Session): Promise<boolean> {
  for await (const { contextId } of client.list({ signal }))
    if (!contextId.startsWith(reservedPrefix)) return true;
  return false;
}

function lineOf(summary: ConversationSummary): string {
  const { firstQuestion, title, problem } = summary;
  const mark = problem === "" ? "" : `(incomplete: ${problem}) `;
  return row(cellsOf(summary, mark + (firstQuestion || title)));
}

/** Each problem stands once below the table, and its rows have its number. */
function tableOf(summaries: readonly ConversationSummary[]): string {
  const problems = [...new Set(summaries.map(({ problem }) => problem).filter(Boolean))];
  const markOf = (problem: string): string => (problem === "" ? "" : `[${problems.indexOf(problem) + 1}] `);
  const rows = summaries.map((each) =>
    cellsOf(each, markOf(each.problem) + (each.title || each.firstQuestion)),
  );
  const notes = problems.map((problem) => `${markOf(problem)}incomplete: ${escapeText(problem)}\n`);
  return table([heading, ...rows]) + (notes.length === 0 ? "" : `\n${notes.join("")}`);
}

function cellsOf(summary: ConversationSummary, subject: string): string[] {
  const { id, updated, source, user, turns, inputTokens, outputTokens, failures } = summary;
  return [id, secondText(updated), source, user, turns, inputTokens + outputTokens || "", failures, subject]
    .map(String)
    .map(textOrDash);
}
