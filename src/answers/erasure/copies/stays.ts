/**
 * The contexts that an erasure names without erasing them. An id such as `1` occurs everywhere, so their number is bounded.
 *
 * @module
 */

import { isOwnContext } from "../../../core/own-contexts.ts";
import { unlessDenied } from "../../../readers/members.ts";
import type { Stay, UsersEntries } from "../model/parts.ts";
import type { Erasure } from "../model/port.ts";

/** Each kind has its own limit, so that guesses do not displace the person's data. */
const kinds = {
  certain: { limit: 1000, text: "with data of the user" },
  doubtful: { limit: 100, text: "that may hold data of the user" },
  copy: { limit: 100, text: "that may be copies" },
} as const;

export const mayHoldUserData = "may hold data of the user";

export type StayKind = keyof typeof kinds;

type PartialStay = UsersEntries & { readonly reasons: Set<string> };
type EntryName = { readonly key: string } | { readonly sequence: bigint };

export class Stays {
  readonly #erasure: Erasure;
  readonly #settled: Set<string>;
  readonly #chosen: ReadonlySet<string>;
  readonly #named: Record<StayKind, Stay[]> = { certain: [], doubtful: [], copy: [] };
  readonly #partial = new Map<string, PartialStay>();
  readonly #cut = new Set<StayKind>();

  /** `settled` has the contexts that are erased whole, or named already. */
  constructor(erasure: Erasure, settled: Iterable<string>) {
    this.#erasure = erasure;
    this.#settled = new Set(settled);
    this.#chosen = new Set(erasure.request.also);
  }

  get all(): Stay[] {
    const sorted = Object.values(this.#named).flatMap((stays) =>
      stays.toSorted((a, b) => (a.contextId < b.contextId ? -1 : 1)),
    );
    return sorted.map((stay) => {
      const partial = this.#partial.get(stay.contextId);
      if (partial === undefined) return stay;
      return { ...stay, why: [...partial.reasons].join("; "), usersEntries: partial };
    });
  }

  /** True if the request's `also` has the context. It is then named although it seems to be somebody else's, so that it can be chosen. */
  isChosen(contextId: string): boolean {
    return this.#chosen.has(contextId);
  }

  /** The server's own contexts are never named, although a chat or a user may have one of their names. */
  isSettled(contextId: string): boolean {
    return this.#settled.has(contextId) || isOwnContext(contextId);
  }

  isCut(kind: StayKind): boolean {
    return this.#cut.has(kind);
  }

  /** A context is named once, and only if it has entries that the caller may read. It may be called during a scan. */
  async add(kind: StayKind, contextId: string, why: string, partial?: PartialStay): Promise<void> {
    const { port, notices } = this.#erasure;
    if (this.isSettled(contextId) || this.isCut(kind)) return;
    const state = await unlessDenied(port.stateOf(contextId));
    // Another look-up may have named it meanwhile.
    if (state?.isErased !== false || this.isSettled(contextId)) return;
    const { limit, text } = kinds[kind];
    if (this.#named[kind].length < limit) {
      this.#named[kind].push({ contextId, why });
      this.#settled.add(contextId);
      if (partial !== undefined) this.#partial.set(contextId, partial);
    } else {
      this.#cut.add(kind);
      notices.add(`only the first ${limit} contexts ${text} are named; more stay`);
    }
  }

  /** Like `add`, for one item or one record in a context that also has those of others. */
  async addEntry(kind: StayKind, contextId: string, why: string, entry: EntryName): Promise<void> {
    await this.add(kind, contextId, why, { reasons: new Set(), keys: new Set(), sequences: new Set() });
    const partial = this.#partial.get(contextId);
    partial?.reasons.add(why);
    if ("key" in entry) partial?.keys.add(entry.key);
    else partial?.sequences.add(entry.sequence);
  }
}
