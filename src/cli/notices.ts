import type { Failure } from "../client/failure.ts";
import { oncePerMinute } from "../client/once-per-minute.ts";
import type { ErasedNotice } from "../client/watch-all.ts";
import { patternHint } from "../core/context-pattern.ts";
import type { CliIo } from "./cli-io.ts";
import type { Session } from "./session.ts";
import { escapeText } from "./text.ts";

/** Where to say something, and in which form. */
interface Listener {
  readonly io: Pick<CliIo, "stderr">;
  readonly json: boolean;
}

/** Says on standard error what is neither data nor a failure; programs get its kind and the facts, too. */
export async function notify(
  { io, json }: Listener,
  notice: string,
  message: string,
  facts: object = {},
): Promise<void> {
  await io.stderr.write(`${json ? JSON.stringify({ notice, ...facts, message }) : message}\n`);
}

export const unlinkedText =
  "entries that were read from a ledger are appended without their causes, which name the originals; snapshot and load keep causes";

const notRecordedText =
  '"(not recorded)": the instrumentation sent no text; for most, set OTEL_INSTRUMENTATION_GENAI_CAPTURE_MESSAGE_CONTENT=true in the traced program; some then send it as logs, so export those too; "converge-ledger senders" names the setting for yours';

const unknownNamesText =
  '"(not recorded)": no known attribute has the text; "converge-ledger senders" proposes names for your own attributes';

/** Takes the problems of the conversations that lack text. No setting helps spans that a program writes itself. */
export function notRecordedTextFor(problems: readonly string[]): string {
  const hasOwnNames = (problem: string): boolean => problem.includes("no known instrumentation");
  return problems.every(hasOwnNames) ? unknownNamesText : notRecordedText;
}

/** True if a conversation's problem has the setting of a coding agent, for which `notRecordedText` would be wrong. */
export function namesTextSetting(problem: string): boolean {
  return /(?:^|; )(?:Claude Code|Codex) does not send /.test(problem);
}

/** Returns what says once that a command waits for a rate limit. */
export function tellRateLimit(listener: Listener): (failure: Failure) => void {
  let isTold = false;
  return ({ reason, message }) => {
    if (isTold || reason !== "RATE_LIMITED") return;
    isTold = true;
    // A notice that cannot be written is no reason to fail.
    notify(listener, "rate-limited", `waiting: ${escapeText(message)}`).catch(() => {});
  };
}

/** Returns what says once, and only to people, that a command waits for witnesses. */
export function tellWitnessWait({ io, json }: Listener): () => void {
  let isSilent = json;
  return () => {
    if (isSilent) return;
    isSilent = true;
    io.stderr
      .write("waiting for the next round of the witnesses; --unwitnessed does without them\n")
      .catch(() => {});
  };
}

/** Returns what tells of erased entries: programs of all, people once a minute. */
export function tellErased(listener: Listener): (notice: ErasedNotice) => unknown {
  if (!listener.json)
    return oncePerMinute(({ message }) =>
      notify(listener, "erased", `${message} (at most one warning a minute; --json shows all)`),
    );
  return ({ contextId, after, through, message }) =>
    notify(listener, "erased", message, { contextId, from: String(after + 1n), to: String(through) });
}

/** What was asked for and brought nothing. */
interface Asked {
  readonly contextId: string;
  readonly key?: string;
  readonly after?: bigint;
}

/** Says on standard error why a command has printed nothing, if that looks like a mistake in what it was asked for. */
export async function sayWhyEmpty(session: Session, asked: Asked): Promise<void> {
  const { contextId, key = "", after = 0n } = asked;
  // The command has done what it was asked for: that a notice cannot be written is no reason to fail.
  const latest = await latestSequence(session, contextId).catch(() => undefined);
  session.signal.throwIfAborted();
  if (latest === undefined) return;
  const context = `context ${escapeText(contextId)}`;
  if (latest === 0n) await notify(session, "empty", noEntriesText(contextId));
  else if (after > latest)
    await notify(session, "empty", `${context} has no entry ${after}: its newest is ${latest}`);
  else if (key !== "" && after === 0n)
    await notify(session, "empty", `${context} has no entries with the key ${escapeText(key)}`);
}

export function noEntriesText(contextId: string): string {
  const hint = /@\d+$/.test(contextId) ? "; give the context without @SEQ" : patternHint(contextId);
  return escapeText(`context ${contextId} has no entries${hint}`);
}

export function noContextsText(prefix: string): string {
  const hint = prefix.includes("*") ? "; * is a wildcard only at the end of a prefix" : "";
  return `no context begins with ${escapeText(prefix)}${hint}`;
}

/** Returns a context's newest sequence, 0 if it has no entries. */
export async function latestSequence(session: Session, contextId: string): Promise<bigint> {
  try {
    return (await session.client.describe(contextId, { signal: session.signal })).latestSequence;
  } catch (error) {
    if (session.readFailure(error).code === "NOT_FOUND") return 0n;
    throw error;
  }
}
