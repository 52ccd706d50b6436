/**
 * The way of one append from the causes that it names to those that are stored.
 *
 * @module
 */

import { decide } from "../../record/access/decide.ts";
import { type Cause, referenceText } from "../../core/causes.ts";
import { checkBatchCauses } from "../../core/check-causes.ts";
import { LedgerError, quote } from "../../core/errors.ts";
import { hashBytes } from "../../core/hasher.ts";
import { limits } from "../../core/limits.ts";
import { refused } from "../../core/reasons.ts";
import { type AppendInput, checkInputs } from "../../core/validate.ts";
import type { StoredKeys } from "../../record/ledger/ledger-api.ts";
import { factsOf, type FoundCause, type LookUpParts, lookUpCauses, withFoundCauses } from "./look-up.ts";

export interface LinkParts extends LookUpParts {
  readonly ledger: LookUpParts["ledger"] & StoredKeys;
}

const noHash = new Uint8Array(hashBytes);

export class Linking {
  readonly #parts: LinkParts;
  readonly #contextId: string;
  readonly #deadlineMs: number;
  #found: ReadonlyMap<string, FoundCause> = new Map();
  /** The failure of the lookup, if retries were passed on in spite of it. */
  #refusal: LedgerError | undefined;

  constructor(parts: LinkParts, contextId: string, timeoutMs = Number.POSITIVE_INFINITY) {
    this.#parts = parts;
    this.#contextId = contextId;
    this.#deadlineMs = parts.clock.monotonicMs() + timeoutMs;
  }

  /**
   * Returns the inputs with the hashes of their causes, and with a received Lamport time that is not below that of any cause. A
   * retry of a stored entry passes also if its causes are gone or cannot be read. Rejects with LedgerError.
   */
  async link(inputs: readonly AppendInput[]): Promise<AppendInput[]> {
    checkBatchCauses(inputs);
    try {
      await this.#lookUp(inputs);
      return inputs.map((input) => withFoundCauses(input, this.#found));
    } catch (error) {
      if (!(error instanceof LedgerError) || error.facts.field !== "causes") throw error;
      const stored = await this.#storedKeys(inputs);
      const isRetry = ({ idempotencyKey }: AppendInput): boolean => stored.has(idempotencyKey);
      if (stored.size === 0) throw error;
      this.#refusal = error;
      await this.#lookUp(inputs.filter((input) => !isRetry(input)));
      return inputs.map((input) => (isRetry(input) ? asRetry(input) : withFoundCauses(input, this.#found)));
    }
  }

  /** Throws if the deadline of the call has passed, or its token is no longer valid. */
  checkStillWanted(): void {
    const { caller, clock } = this.#parts;
    const refusal = decide(caller, "caller", Date.now());
    if (refusal !== undefined) throw refusal;
    if (clock.monotonicMs() < this.#deadlineMs) return;
    throw refused("CAUSES_TIMEOUT", "nothing was appended: the deadline passed while causes were read");
  }

  /** Returns the failure of the linked inputs in the caller's terms, who has not sent the Lamport times that they were given. */
  explained(error: unknown): unknown {
    if (!(error instanceof LedgerError)) return error;
    const { reason, value, limit } = error.facts;
    if (reason === "LAMPORT_EXHAUSTED") return this.#refusal ?? error;
    if (reason !== "RECEIVED_LAMPORT_JUMP") return error;
    if (String(value) === String(limits.lamportMax)) return this.#refusal ?? error;
    const cause = [...this.#found.values()].find(({ lamport }) => String(lamport) === String(value));
    if (cause === undefined) return error;
    const text = `the cause ${quote(referenceText(cause))} has the Lamport time ${cause.lamport}, more than 2^40 above the clock of context ${quote(this.#contextId)}`;
    const remedy = `first raise that clock in steps of 2^40: append an entry with received_lamport ${limit}`;
    return refused(reason, text, { ...error.facts, ...factsOf(cause), remedy });
  }

  async #lookUp(inputs: readonly AppendInput[]): Promise<void> {
    this.#found = await lookUpCauses(this.#parts, inputs, () => this.checkStillWanted());
  }

  async #storedKeys(inputs: readonly AppendInput[]): Promise<ReadonlySet<string>> {
    const keys = inputs.map(({ idempotencyKey }) => idempotencyKey).filter((key) => key !== "");
    if (keys.length === 0) return new Set();
    checkInputs(inputs);
    return new Set(await this.#parts.ledger.storedKeys(this.#contextId, keys));
  }
}

/**
 * Returns an input that can only be a duplicate, for which hashes and the received Lamport time do not count. If a fork takes its
 * entry away meanwhile, no new entry can follow that time, and so no link without a hash is stored.
 */
function asRetry({ key, payload, metadata, idempotencyKey, causes = [] }: AppendInput): AppendInput {
  const distinct = new Map<string, Cause>();
  for (const cause of causes) distinct.set(referenceText(cause), { ...cause, contentHash: noHash });
  const receivedLamport = limits.lamportMax;
  return { key, payload, metadata, idempotencyKey, receivedLamport, causes: [...distinct.values()] };
}
