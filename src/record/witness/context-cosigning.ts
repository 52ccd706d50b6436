/**
 * Has the checkpoint of one context cosigned under its hashed origin. A witness keeps one history for each origin, so it cosigns no
 * second history of the context.
 *
 * @module
 */

import type { Hasher } from "../../core/hasher.ts";
import type { Clock } from "../../core/ports.ts";
import type { CheckpointSigner, Integrity, SignedCheckpoint } from "../proofs/integrity.ts";
import { checkpointBody } from "../../core/tlog/checkpoint.ts";
import { hashedOrigin, ledgerNameOf } from "../../core/tlog/hashed-origin.ts";
import { firstGeneration, isAboveItsLog, parseContextOrigin } from "../../core/tlog/origin.ts";
import { formatPolicy, meetsQuorum, type Policy, type Witness } from "../../core/tlog/policy.ts";
import { parseVerifierKey } from "../../core/tlog/verifier-key.ts";
import { type CosignedContext, noWitnessPolicy } from "../proofs/two-step-proofs.ts";
import { delay } from "../../system/tasks/delay.ts";
import { KeyedSerialQueue } from "../../system/tasks/serial.ts";
import { type Answers, askWitness, type Outcome, questionOf, withCosignatures } from "./ask-witness.ts";
import { withDeadline } from "./call-outsider.ts";
import type { Cosigning } from "./cosigning.ts";

export interface ContextCosigningParts {
  /** Of this node alone. */
  readonly integrity: () => Pick<Integrity, "checkpoint" | "consistency" | "treeHead" | "verifierKeys">;
  readonly cosigning: Pick<Cosigning, "policy" | "askedWitnesses">;
  readonly signer: Pick<CheckpointSigner, "sign">;
  readonly hasher: Hasher;
  readonly clock: Pick<Clock, "after" | "monotonicMs">;
}

export type ContextOutcome =
  | { readonly kind: "cosigned"; readonly checkpoint: CosignedContext }
  /**
   * The quorum is not met. `away`: it may be when witnesses are back. `overtaken`: other servers of this ledger keep coming first.
   * `diverged`: witnesses have entries that this node lacks, or another history. `refused`: they do not take the origin.
   */
  | { readonly kind: "away" | "overtaken" | "diverged" | "refused"; readonly answers: Answers };

interface CosignedSize {
  readonly generation: number;
  readonly size: number;
}

const attemptsMax = 4;
/** A replica may lack entries that another node has had cosigned a moment ago. */
const catchUpMs = 100;
/** For so long a witness that was away is left out, while the others meet the quorum: it would delay every context. */
const leftOutMs = 30_000;
const rememberedMax = 200_000;

export class ContextCosigning {
  readonly #parts: ContextCosigningParts;
  /** By context id. */
  readonly #turns = new KeyedSerialQueue();
  /** By witness name. */
  readonly #awayUntilMs = new Map<string, number>();
  /** By context id. Forgetting a size costs one request to each witness. */
  #remembered = { policy: undefined as Policy | undefined, sizes: new Map<string, CosignedSize>() };

  constructor(parts: ContextCosigningParts) {
    this.#parts = parts;
  }

  /** Returns the newest state of a context that the quorum of the present policy has cosigned, as far as this process knows. */
  cosignedSize(contextId: string): CosignedSize | undefined {
    return this.#sizesUnder(this.#parts.cosigning.policy).get(contextId);
  }

  /** Asks for the newest state of a context. Rejects with LedgerError if this node cannot sign that. */
  cosign(contextId: string, signal: AbortSignal): Promise<ContextOutcome> {
    return this.#turns.run(contextId, async () => {
      for (let attempt = 1; ; attempt++) {
        const hadLeftOut = this.#awayUntilMs.size > 0;
        const outcome = await this.#attempt(contextId, withDeadline(signal));
        if (outcome.kind === "cosigned") return outcome;
        this.#awayUntilMs.clear();
        const isBehind = outcome.answers.some(([, { kind }]) => kind === "ahead");
        if (!(isBehind || hadLeftOut) || attempt === attemptsMax || signal.aborted) return outcome;
        if (outcome.kind === "diverged") await delay(this.#parts.clock, catchUpMs);
      }
    });
  }

  async #attempt(contextId: string, signal: AbortSignal): Promise<ContextOutcome> {
    const { cosigning, signer, hasher } = this.#parts;
    const { policy, askedWitnesses } = cosigning;
    if (policy.quorum === "none") throw noWitnessPolicy();
    const integrity = this.#parts.integrity();
    const { origin: ownOrigin, size, root } = await integrity.checkpoint({ kind: "context", contextId });
    const { origin: logOrigin, keys } = await integrity.verifierKeys({ kind: "node" });
    const generation = parseContextOrigin(ownOrigin)?.generation ?? firstGeneration;
    const askUnder = async (originGeneration: number): Promise<ContextOutcome> => {
      const origin = hashedOrigin(ledgerNameOf(logOrigin) ?? logOrigin, contextId, originGeneration, hasher);
      const note = await signer.sign(logOrigin, checkpointBody({ origin, size, root }));
      const signed = { origin, size, root, note };
      const answers = await this.#askAll(this.#present(policy, askedWitnesses), contextId, signed, signal);
      const meets = (holds: (outcome: Outcome) => boolean): boolean =>
        meetsQuorum(policy, namesWhere(answers, holds));
      if (meets(({ kind }) => kind === "cosigned")) {
        this.#remember(policy, contextId, { generation, size });
        const logs = keys.map((key) => parseVerifierKey(key, hasher));
        const checkpoint = {
          ...signed,
          note: withCosignatures(note, answers),
          policy: formatPolicy({ ...policy, logs }, hasher),
        };
        return { kind: "cosigned", checkpoint };
      }
      const now = await integrity.treeHead({ kind: "context", contextId }, undefined, "rfc6962");
      const agrees = (outcome: Outcome): boolean =>
        outcome.kind === "cosigned" || (outcome.kind === "ahead" && outcome.size <= now.size);
      const diverges = (outcome: Outcome): boolean =>
        outcome.kind === "forked" || (outcome.kind === "ahead" && !agrees(outcome));
      if (meets(agrees)) return { kind: "overtaken", answers };
      if (meets((outcome) => !diverges(outcome) && outcome.kind !== "refused"))
        return { kind: "away", answers };
      const diverged = namesWhere(answers, diverges);
      const others = askedWitnesses.map(({ name }) => name).filter((name) => !diverged.includes(name));
      return { kind: diverged.length === 0 || meetsQuorum(policy, others) ? "refused" : "diverged", answers };
    };
    if (generation === firstGeneration || isAboveItsLog(generation, logOrigin))
      return await askUnder(generation);
    // After a restore, a context that has lost no cosigned entry keeps its origin, and its auditors have nothing to accept.
    const continued = await askUnder(firstGeneration);
    return continued.kind === "diverged" ? await askUnder(generation) : continued;
  }

  /** Returns the witnesses without those that were away, if the rest can meet the quorum. */
  #present(policy: Policy, witnesses: readonly Witness[]): readonly Witness[] {
    const nowMs = this.#parts.clock.monotonicMs();
    for (const [name, untilMs] of this.#awayUntilMs) if (untilMs <= nowMs) this.#awayUntilMs.delete(name);
    const present = witnesses.filter(({ name }) => !this.#awayUntilMs.has(name));
    return meetsQuorum(
      policy,
      present.map(({ name }) => name),
    )
      ? present
      : witnesses;
  }

  async #askAll(
    witnesses: readonly Witness[],
    contextId: string,
    checkpoint: SignedCheckpoint,
    signal: AbortSignal,
  ): Promise<Answers> {
    const { integrity, clock } = this.#parts;
    const question = questionOf(integrity(), { kind: "context", contextId }, checkpoint, signal);
    const knownSize = this.cosignedSize(contextId)?.size ?? 0;
    return await Promise.all(
      witnesses.map(async (witness) => {
        const outcome = await askWitness(witness, knownSize, question);
        if (outcome.kind === "away" || outcome.kind === "busy")
          this.#awayUntilMs.set(witness.name, clock.monotonicMs() + leftOutMs);
        return [witness, outcome] as const;
      }),
    );
  }

  #sizesUnder(policy: Policy): Map<string, CosignedSize> {
    if (this.#remembered.policy !== policy) this.#remembered = { policy, sizes: new Map() };
    return this.#remembered.sizes;
  }

  #remember(policy: Policy, contextId: string, cosigned: CosignedSize): void {
    const sizes = this.#sizesUnder(policy);
    if (sizes.size === rememberedMax) sizes.clear();
    sizes.set(contextId, cosigned);
  }
}

function namesWhere(answers: Answers, holds: (outcome: Outcome) => boolean): string[] {
  return answers.filter(([, outcome]) => holds(outcome)).map(([{ name }]) => name);
}

/** Readers are told this, so it has no text of a witness: that may show its address. */
const faults: Record<Exclude<Outcome["kind"], "cosigned">, string> = {
  ahead: "has cosigned more entries of the context than this node has signed",
  forked: "has cosigned another history of the context",
  refused:
    "refuses; its --witness-logs needs a line `contexts KEY` with this node's key, whose limit of contexts is not reached",
  away: "does not answer",
  busy: "is busy",
};

/** Says why the witnesses have not cosigned a context. */
export function faultsIn(answers: Answers): string {
  return answers
    .flatMap(([{ name }, { kind }]) => (kind === "cosigned" ? [] : [`${name} ${faults[kind]}`]))
    .join("; ");
}
