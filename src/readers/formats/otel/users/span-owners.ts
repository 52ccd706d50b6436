/**
 * Finds the user whose turn each span is a part of, in a conversation of several users. It is for reading and sums: erasure has its
 * own rules.
 *
 * @module
 */

import type { Span } from "../trace.ts";

/** Stands for the spans below one that differ. */
export const several = Symbol("several");

/** What a span has from its ancestors. */
interface Setting {
  readonly user: string | undefined;
  readonly isInAgent: boolean;
}

/**
 * Takes the spans of one trace, parents first. A span has the user that it or an ancestor names, or else the only one among its
 * descendants, or else that of its parent. Spans without a user are left out.
 */
export function ownersOf(spans: readonly Span[], users: ReadonlySet<string>): Map<Span, string> {
  const named = namedUsersOf(spans, users);
  const below = valuesBelow(spans, (span) => named.get(span));
  const [first, second] = new Set(named.values());
  const ofTrace = second === undefined ? first : undefined;
  const owners = new Map<Span, string>();
  for (const span of spans) {
    const owner = named.get(span) ?? below.get(span) ?? (span.parent && owners.get(span.parent)) ?? ofTrace;
    if (typeof owner === "string") owners.set(span, owner);
  }
  return owners;
}

/** Returns for each span the value that its descendants have, as far as they have one. Parents come first. */
export function valuesBelow<Value>(
  spans: readonly Span[],
  valueOf: (span: Span) => Value | undefined,
): Map<Span, Value | typeof several> {
  const below = new Map<Span, Value | typeof several>();
  for (const span of spans.toReversed())
    for (const value of [valueOf(span), below.get(span)] as const)
      if (span.parent !== undefined && value !== undefined)
        below.set(span.parent, (below.get(span.parent) ?? value) === value ? value : several);
  return below;
}

/** A subagent works for the user of its turn, whichever user it names. */
function namedUsersOf(spans: readonly Span[], users: ReadonlySet<string>): Map<Span, string> {
  const callers = new Set(spans.map((span) => span.kind === "llm" && (ownUserOf(span) ?? span.outerUser)));
  const settings = new Map<Span | undefined, Setting>();
  const named = new Map<Span, string>();
  for (const span of spans) {
    const { outerUser = "" } = span;
    const { user: outer, isInAgent } = settings.get(span.parent) ?? {
      user: users.has(outerUser) ? outerUser : undefined,
      isInAgent: false,
    };
    const own = span.hasOnlyRequestUsers && !users.has(span.user ?? "") ? undefined : ownUserOf(span);
    const isDelegate =
      own !== undefined &&
      outer !== undefined &&
      (isDerived(own, outer) || (isInAgent && callers.has(outer)));
    const user = isDelegate ? outer : (own ?? outer);
    settings.set(span, { user, isInAgent: isInAgent || span.kind === "agent" || span.kind === "tool" });
    if (user !== undefined) named.set(span, user);
  }
  return named;
}

function ownUserOf({ user, logs }: Span): string | undefined {
  return user ?? logs.find((log) => log.user !== undefined)?.user;
}

/** As in `USER-AGENT` or `USER/AGENT`. */
function isDerived(inner: string, outer: string): boolean {
  return inner.startsWith(outer) && /^[^\p{L}\p{N}]\p{L}/u.test(inner.slice(outer.length));
}
