/**
 * The arguments and options that `dump` and `count` share.
 *
 * @module
 */

import type { GapOptions } from "../client/scan.ts";
import type { SelectionOptions } from "../client/selection.ts";
import { UsageError } from "./errors.ts";
import type { Values } from "./grammar.ts";
import { latestSequence, noContextsText, notify } from "./notices.ts";
import { selectionOf, selectionOptions } from "./selection-options.ts";
import type { Session } from "./session.ts";
import { escapeText } from "./text.ts";

export type ScanFlags = Values<typeof scanOptions>;

export const scanArgument = [
  "[CTX]",
  "the context, or 'PREFIX*' for all whose ids begin with PREFIX; without it, all contexts",
] as const;

export const scanOptions = {
  "--prefix <PREFIX>": "the same as 'PREFIX*'",
  "--text <WORDS>": 'only entries with any of these words, and with every "quoted phrase"',
  ...selectionOptions,
  "--allow-gaps": "name damaged entries and nodes that do not answer on standard error, in place of failing",
} as const;

/** Adds the names of an option, which commas separate, to those of the options before it. */
export function nameList(text: string, before: readonly string[] | undefined): readonly string[] {
  return [...(before ?? []), ...text.split(",").map((name) => name.trim())];
}

export async function scanSelection(
  session: Session,
  contexts: string | undefined,
  flags: ScanFlags,
): Promise<SelectionOptions & GapOptions> {
  const { prefix, text = "" } = flags;
  if (contexts !== undefined && prefix !== undefined) throw new UsageError("give CTX or --prefix, not both");
  // An empty variable in a script must not stand for all contexts.
  if (contexts === "") throw new UsageError("CTX is empty; give '*' for all contexts");
  const selection = await selectionOf(session, contexts ?? "*", text, flags);
  const { listedPrefix } = await import("../client/context-pattern.ts");
  const onGap = (gap: string): void => {
    notify(session, "gap", escapeText(gap)).catch(() => {});
  };
  return {
    ...selection,
    prefix: prefix === undefined ? selection.prefix : await listedPrefix(session, prefix),
    onGap: flags.allowGaps === true ? onGap : undefined,
  };
}

/** Says on standard error why nothing was selected. */
export async function sayWhyNone(
  session: Session,
  { context, prefix = "" }: SelectionOptions,
): Promise<void> {
  const { hasContexts } = await import("../client/context-pattern.ts");
  let message = "no entry matches";
  if (context === undefined) {
    if (prefix !== "" && !(await hasContexts(session, prefix))) message = noContextsText(prefix);
  } else if ((await latestSequence(session, context)) === 0n) {
    const hint = (await hasContexts(session, context))
      ? `; for all contexts that begin so, give '${context}*'`
      : "";
    message = context.endsWith("*")
      ? noContextsText(context.slice(0, -1))
      : escapeText(`context ${context} has no entries${hint}`);
  } else if ((await session.client.last(context, { key: "trace", limit: 1 })).length > 0)
    message += `; this context only lists traces: try "converge-ledger search --conversation CTX WORD", or select its steps with --where step.conversation=CTX in place of CTX`;
  await notify(session, "empty", message);
}
