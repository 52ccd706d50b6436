/**
 * What commands about one context do with a pattern such as `agents/*`.
 *
 * @module
 */

import { patternRefusal } from "../core/context-pattern.ts";
import { notify } from "./notices.ts";
import type { Session } from "./session.ts";
import { escapeText } from "./text.ts";

export const exactOption = { "--exact": "CTX is the id of one context, even if it ends with a *" } as const;

/** Throws NOT_FOUND for a pattern that stands for other contexts. */
export async function refusePattern(session: Session, contextId: string): Promise<void> {
  const advice = await patternAdvice(session, contextId);
  if (advice !== undefined) throw patternRefusal(contextId, advice);
}

/** For commands whose context need not exist: says on standard error that a pattern is taken as an id. */
export async function warnOfPattern(session: Session, contextId: string): Promise<void> {
  const advice = await patternAdvice(session, contextId);
  if (advice !== undefined)
    await notify(session, "pattern", escapeText(`${contextId} is taken as one id, not a pattern; ${advice}`));
}

async function patternAdvice(session: Session, contextId: string): Promise<string | undefined> {
  const { matchedPrefix } = await import("../client/context-pattern.ts");
  const prefix = await matchedPrefix(session, contextId);
  if (prefix === undefined) return undefined;
  return `ls '${prefix}' lists the contexts with that prefix, and tail '${prefix}*' prints their entries, or dump '${prefix}*' all of them`;
}
