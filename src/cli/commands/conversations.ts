import { Command } from "commander";
import type { ConversationsOptions, ConversationSummary } from "../../client/conversations.ts";
import { limits } from "../../core/limits.ts";
import type { CliIo } from "../cli-io.ts";
import { UsageError } from "../errors.ts";
import { notify } from "../notices.ts";
import { countUpTo } from "../options.ts";
import { BarLine } from "../progress.ts";
import { pointInTime } from "../selection-options.ts";
import { serverCommand, type Session, type SessionOptions } from "../session.ts";
import { escapeText, row, table, textOrDash } from "../text.ts";

interface Flags
  extends SessionOptions, Pick<ConversationsOptions, "user" | "source" | "failed" | "pageToken"> {
  readonly since?: bigint;
  readonly until?: bigint;
  readonly limit: number;
  readonly all?: boolean;
}

const examples = `
Examples:
  converge-ledger conversations
  converge-ledger conversations --failed --since today
  converge-ledger conversations otel/ --user user-7 --all --json

Text columns, separated by tabs unless in a terminal: conversation, last change, source, user, turns, tokens, failures,
first question. "converge-ledger show CTX" prints a conversation.`;

const heading = [
  "CONVERSATION",
  "CHANGED",
  "SOURCE",
  "USER",
  "TURNS",
  "TOKENS",
  "FAILURES",
  "FIRST QUESTION",
];

/** `conversations [PREFIX]`: lists conversations. */
export function conversationsCommand(io: CliIo): Command {
  const command = new Command("conversations")
    .description("list conversations, the newest first")
    .argument("[PREFIX]", "only conversations whose ids begin with this; 'PREFIX*' means the same", "")
    .option("--user <ID>", "only those of this user")
    .option(
      "--source <SOURCE>",
      "only those of langgraph, openai-agents, claude, pydantic-ai, adk, ai-sdk, plain or otel",
    )
    .option(
      "--since <TIME>",
      "only those last changed since 2d, today or a time like 2026-12-24T18:30",
      pointInTime,
    )
    .option("--until <TIME>", "only those last changed before this time", pointInTime)
    .option("--failed", "only those in which a tool call, a model call or a run has failed")
    .option(
      "-n, --limit <N>",
      "at most this many",
      countUpTo("--limit", limits.conversationsMax),
      limits.conversationsDefault,
    )
    .option("--all", "list all, whatever the limit")
    .option("--page-token <TOKEN>", "continue a list");
  return serverCommand(io, command, examples, list);
}

async function list(session: Session, given: string, flags: Flags): Promise<void> {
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
  await using progress = new BarLine(io.stderr);
  const onProgress = (examined: number): Promise<void> =>
    progress.draw(() => `looked at ${examined} contexts`);
  do {
    const page = await client.conversations({ ...filters, limit, pageToken, onProgress });
    const { conversations, gaps } = page;
    await progress.clear();
    if (json) await io.stdout.write(conversations.map((each) => `${JSON.stringify(each)}\n`).join(""));
    else if (!io.stdout.isTerminal) await io.stdout.write(conversations.map(cellsOf).map(row).join(""));
    else if (conversations.length > 0) await io.stdout.write(table([heading, ...conversations.map(cellsOf)]));
    for (const gap of gaps) await notify(session, "incomplete", `incomplete: ${escapeText(gap)}`);
    isEmpty &&= conversations.length === 0;
    pageToken = page.nextPageToken;
  } while (flags.all === true && pageToken !== "");
  if (isEmpty)
    await notify(session, "empty", 'no conversation matches; "converge-ledger ls" lists all contexts');
  if (pageToken !== "")
    await notify(session, "next-page", `for the next page, add --page-token ${pageToken}`, { pageToken });
}

function cellsOf(summary: ConversationSummary): string[] {
  const { id, updated, source, user, turns, inputTokens, outputTokens, failures, firstQuestion, problem } =
    summary;
  const question = problem === "" ? firstQuestion : `(incomplete: ${problem}) ${firstQuestion}`;
  const time = updated?.toISOString().replace(/\.\d+/, "") ?? "";
  return [id, time, source, user, turns, inputTokens + outputTokens || "", failures, question]
    .map(String)
    .map(textOrDash);
}
