/**
 * Compares the records of an input with the stored entries of the contexts for which their beginning did not suffice.
 *
 * @module
 */

import { quote } from "../../../core/errors.ts";
import type { Session } from "../../session.ts";
import { ContextIndexes } from "../context-index.ts";
import type { ImportedEntry } from "../entry-maker.ts";
import type { ImportOptions } from "../grammar.ts";
import { StoredRecords } from "../stored-records.ts";
import type { Claim } from "./claims.ts";
import type { Collision } from "./collisions.ts";
import { CopyCheck, StoredPayloads } from "./copies.ts";

/** Of one claim. */
interface Comparison {
  readonly records: StoredRecords | undefined;
  readonly copy: CopyCheck | undefined;
  seen: number;
}

export class OverlapCheck {
  /** The conversations that have other messages than the input. */
  readonly collisions = new Map<string, Collision>();
  /** The first other doubt, with its remedy. */
  doubt: string | undefined;
  readonly #session: Session;
  readonly #options: ImportOptions;
  readonly #indexes: ContextIndexes;
  /** A comparison is dropped after its last record, so memory does not grow with the number of contexts. */
  readonly #comparisons = new Map<Claim, Comparison>();
  /** Most inputs that are compared have the context of the one before them. */
  #lastPayloads: { readonly contextId: string; readonly stored: StoredPayloads } | undefined;

  constructor(session: Session, options: ImportOptions) {
    this.#session = session;
    this.#options = options;
    this.#indexes = new ContextIndexes(session.client);
  }

  /** Takes the next records of a claim. Calls for one claim must not overlap. */
  async see(claim: Claim, contextId: string, entries: readonly ImportedEntry[]): Promise<void> {
    const comparison = this.#comparisons.get(claim) ?? (await this.#begin(claim, contextId, entries));
    this.#comparisons.set(claim, comparison);
    for (const entry of entries) {
      comparison.records?.judge(entry);
      if (entry.isKnownByPlace === true) comparison.copy?.see(entry);
    }
    comparison.seen += entries.length;
    if (comparison.seen < claim.entries) return;
    this.#comparisons.delete(claim);
    this.#conclude(claim, contextId, comparison);
  }

  async #begin(claim: Claim, contextId: string, entries: readonly ImportedEntry[]): Promise<Comparison> {
    const kind = entries.find((entry) => entry.kind !== undefined)?.kind;
    const needsIndex = kind !== undefined && (claim.mayBeOtherChat || claim.mayRevive);
    const index = needsIndex ? await this.#indexes.read(contextId, kind, this.#session.signal) : undefined;
    const isChat = claim.input.isChat && this.#options.context === undefined;
    return {
      records: index && new StoredRecords(index),
      copy: claim.mayBeCopy ? new CopyCheck(await this.#payloadsOf(contextId), isChat) : undefined,
      seen: 0,
    };
  }

  async #payloadsOf(contextId: string): Promise<StoredPayloads> {
    if (this.#lastPayloads?.contextId === contextId) return this.#lastPayloads.stored;
    const stored = await StoredPayloads.read(this.#session, contextId);
    this.#lastPayloads = { contextId, stored };
    return stored;
  }

  #conclude(claim: Claim, contextId: string, { records, copy }: Comparison): void {
    const [label, context] = [claim.input.label, quote(contextId)];
    const erased = `${context} has erased entries, which this file could bring back; remove their records from it`;
    if (copy?.isCopy === true)
      this.doubt ??=
        `${label} has records without ids that equal those of another file in ${context}. ` +
        `Give --merge to add only the others, or --source NAME to add all${claim.mayRevive ? `. ${erased}` : ""}`;
    else if (claim.mayRevive && records?.mayRevive === true)
      this.doubt ??= `${label} differs from the file that was imported, and ${erased}, and then give --merge`;
    else if (claim.mayBeOtherChat && records?.isContinued === true)
      this.collisions.set(contextId, {
        kind: "unproven",
        why: "it has other messages, and no user shows that it is the same chat",
      });
  }
}
