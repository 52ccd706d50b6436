import { refused } from "../../core/reasons.ts";
import { type LedgerError, quote } from "../../core/errors.ts";
import { shares } from "../../core/memory-shares.ts";
import { type AppendInput, type CheckedInput, checkInputs, checkContextId } from "../../core/validate.ts";
import { type Holder, noHolder } from "../../core/shared-pool.ts";
import type { Appended, Receipt } from "../../record/ledger/append-unit.ts";
import type { Durability } from "../../api/rpc/acknowledged.ts";
import { ByteBudget } from "../../api/rpc/byte-budget.ts";
import type { AppendCall } from "./append-wire.ts";
import type { AskedCall } from "./call-codecs.ts";
import { forwardedAppend, forwardedBatch } from "./calls.ts";
import { type CallTerms, type ClusterParts } from "./cluster-parts.ts";
import type { Forwarder } from "./forwarder.ts";
import { afterAppend, afterAttempts, beforeAppend, mayAppendAgain } from "./outcomes.ts";
import type { AppendTerms } from "../../record/ledger/ledger-api.ts";

/** How an append came to this node, and how many nodes must have it; 0 means the rule of the cluster. */
export type WriteTerms = CallTerms & AppendTerms;

/** One append, of one entry or a batch. */
interface Write<Input, Output> {
  readonly contextId: string;
  readonly inputs: readonly AppendInput[];
  readonly terms: WriteTerms;
  readonly call: AskedCall<AppendCall<Input>, Output>;
  readonly given: (checked: readonly CheckedInput[]) => Input;
  /** Appends at this node. */
  readonly local: () => Promise<Output>;
  readonly last: (output: Output) => Pick<Receipt, "sequence">;
  readonly with: (output: Output, copies: Durability) => Output;
}

function localTerms(terms: WriteTerms): AppendTerms {
  return { minCopies: 0, salt: terms.salt, author: terms.author, holder: holderOf(terms) };
}

/** Another node sends an append's author, but not the issuers of its token. All such authors count together, and apart within that. */
function holderOf({ holder, author }: WriteTerms): Holder {
  return holder ?? (author === undefined ? noHolder : { id: author, maker: noHolder });
}

/** Appends, at the home of their context. */
export class ClusterAppends {
  readonly #parts: ClusterParts;
  readonly #forwarder: Forwarder;
  /** The queue for the disk does not know of them yet, and a home may be away for seconds. */
  readonly #waiting = new ByteBudget(shares.queuedBytes, "appends that wait for other nodes");

  constructor(parts: ClusterParts, forwarder: Forwarder) {
    this.#parts = parts;
    this.#forwarder = forwarder;
  }

  append(contextId: string, input: AppendInput, terms: WriteTerms): Promise<Appended> {
    return this.#append({
      contextId,
      inputs: [input],
      terms,
      call: forwardedAppend,
      given: ([checked = input]) => checked,
      local: () => this.#parts.local.append(contextId, input, localTerms(terms)),
      last: (appended) => appended,
      with: (appended, copies) => ({ ...appended, ...copies }),
    });
  }

  appendBatch(
    contextId: string,
    inputs: readonly AppendInput[],
    terms: WriteTerms,
  ): Promise<readonly Receipt[]> {
    return this.#append({
      contextId,
      inputs,
      terms,
      call: forwardedBatch,
      given: (checked) => checked,
      local: () => this.#parts.local.appendBatch(contextId, inputs, localTerms(terms)),
      last: (receipts) => receipts.reduce((a, b) => (b.sequence > a.sequence ? b : a)),
      with: (receipts, copies) => receipts.map((receipt) => ({ ...receipt, ...copies })),
    });
  }

  /** Appends at once if this node gives entries their place, and nothing else is asked for. */
  #append<Input, Output>(write: Write<Input, Output>): Promise<Output> {
    const { contextId, terms, local } = write;
    if (terms.minCopies > 1 || !this.#parts.routing.isWritable(contextId)) return this.#atHome(write);
    return local().catch((error: unknown) => {
      // This node was the home until a moment ago.
      if (terms.hops > 0 || !this.#mayRepeat(write, error)) throw error;
      return this.#atHome(write).catch((later: unknown) => Promise.reject(afterAttempts(error, later)));
    });
  }

  #mayRepeat({ inputs }: Pick<Write<never, never>, "inputs">, error: unknown): boolean {
    return mayAppendAgain(error, haveKeys(inputs), this.#parts);
  }

  async #atHome<Input, Output>(write: Write<Input, Output>): Promise<Output> {
    const { contextId, inputs, terms, call, local } = write;
    const { minCopies } = terms;
    checkContextId(contextId);
    // Another node is only sent what it can refuse for nothing but its state.
    const checked = checkInputs(inputs);
    const given = write.given(checked);
    const account = this.#waiting.of(holderOf(terms)).open();
    try {
      for (const { bytes } of checked) account.add(bytes);
      return await this.#forwarder.atHome({
        contextId,
        call,
        input: { contextId, given, minCopies, salt: terms.salt === true, author: terms.author },
        terms,
        writes: true,
        isIdempotent: haveKeys(inputs),
        retryMs: this.#parts.timing.appendRetryMs,
        answerMs: this.#parts.timing.forwardMs,
        mayRepeat: (error) => this.#mayRepeat(write, error),
        here: async () => {
          await this.#prepare(contextId, minCopies);
          const output = await local();
          if (minCopies <= 1) return output;
          return write.with(output, await this.#copied(contextId, write.last(output).sequence, terms));
        },
      });
    } finally {
      account.close();
    }
  }

  /** Makes this node the writer. Rejects with nothing written, also if there can never be so many copies. */
  async #prepare(contextId: string, minCopies: number): Promise<void> {
    const { routing } = this.#parts;
    await Promise.try(() => routing.lead(contextId)).catch((error: unknown) => {
      throw beforeAppend(contextId, error);
    });
    if (minCopies <= 1) return;
    const { length } = await routing.locate(contextId);
    if (minCopies > length) throw tooFewHolders(contextId, minCopies, length);
  }

  /** Resolves with what is known of the copies once there are enough. */
  async #copied(contextId: string, sequence: number, terms: WriteTerms): Promise<Durability> {
    const { minCopies, timeoutMs } = terms;
    const { routing } = this.#parts;
    const { minCopiesMs } = this.#parts.timing;
    try {
      await routing.copied(contextId, sequence, minCopies, Math.min(timeoutMs ?? minCopiesMs, minCopiesMs));
      return routing.copiesOf(contextId, sequence);
    } catch (error) {
      throw afterAppend(error);
    }
  }
}

function haveKeys(inputs: readonly AppendInput[]): boolean {
  return inputs.every(({ idempotencyKey }) => idempotencyKey !== "");
}

function tooFewHolders(contextId: string, minCopies: number, holders: number): LedgerError {
  const text = `min_copies is ${minCopies}, and context ${quote(contextId)} is stored on ${holders} nodes`;
  return refused("TOO_FEW_HOLDERS", text, {
    field: "min_copies",
    value: minCopies,
    limit: holders,
    remedy: `set min_copies to at most ${holders}`,
  });
}
