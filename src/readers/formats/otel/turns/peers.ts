/**
 * The other calls of a traced function. They show which of its arguments change from turn to turn.
 *
 * @module
 */

import type { Span } from "../trace.ts";

/** On each side of a span. */
const peersMax = 3;

export class Peers {
  /** Set once a choice may have been another one with other peers. */
  haveWeight = false;
  readonly #byName: ReadonlyMap<string, readonly Span[]>;
  readonly #positions = new Map<Span, number>();

  constructor(spans: readonly Span[]) {
    this.#byName = Map.groupBy(spans, nameOf);
    for (const own of this.#byName.values())
      for (const [at, span] of own.entries()) this.#positions.set(span, at);
  }

  /** Returns the nearest ones. */
  of(span: Span): Span[] {
    const at = this.#positions.get(span) ?? 0;
    const near = this.#byName.get(nameOf(span))?.slice(Math.max(0, at - peersMax), at + 1 + peersMax) ?? [];
    return near.filter((other) => other !== span);
  }
}

function nameOf({ kind, name, parent }: Span): string {
  return `${kind} ${parent === undefined} ${name}`;
}
