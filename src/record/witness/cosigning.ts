/**
 * Has the log of logs cosigned, round by round, and keeps the newest checkpoint that meets the quorum.
 *
 * @module
 */

import { LedgerError, systemErrorText } from "../../core/errors.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import type { SignedCheckpoint } from "../proofs/integrity.ts";
import { meetsQuorum, noWitnesses, type Policy, type Witness } from "../../core/tlog/policy.ts";
import {
  type Answers,
  askWitness,
  type Outcome,
  questionOf,
  verifiedCosignatures,
  withCosignatures,
} from "./ask-witness.ts";
import { cosigningLines } from "./metrics.ts";
import { withDeadline } from "./call-outsider.ts";
import { differenceFromLog, fetchOwnCheckpoint } from "./rollback-proof.ts";
import { SigningStop, type SigningStopParts } from "./signing-stop.ts";

export interface CosigningParts extends SigningStopParts {
  /** The public key of this node as a witness, if it is one: it does not cosign itself. */
  readonly ownKey: () => Uint8Array | undefined;
}

interface Counted {
  readonly note: string;
  readonly size: number;
  /** Of its oldest cosignature. */
  readonly seconds: number;
}

const file = "cosigned";
const notice = "witnesses";
const node = { kind: "node" } as const;
/** Servers on one database overtake each other. */
const attemptsMax = 3;
/** After rounds that miss the quorum while a witness is away, as during its restart. */
const earlyRoundsMs = [2000, 4000, 8000, 16_000];

export class Cosigning {
  /** Why the quorum is not met, unless an early round may still meet it. */
  failure: string | undefined;
  /** Set if the next round is to begin after so long at the latest. */
  earlyMs: number | undefined;
  readonly #parts: CosigningParts;
  readonly #stop: SigningStop;
  #policy = noWitnesses;
  /** Rounds in a row without the quorum. */
  #misses = 0;
  #newest: Counted | undefined;
  /** What each witness has cosigned last, as far as this process knows. A wrong size costs one request. */
  readonly #sizes = new Map<string, number>();
  #answers: Answers = [];

  constructor(parts: CosigningParts) {
    this.#parts = parts;
    this.#stop = new SigningStop(parts);
  }

  get policy(): Policy {
    return this.#policy;
  }

  set policy(policy: Policy) {
    this.#policy = policy;
    this.#newest = this.#counted(this.newest);
  }

  /** The witnesses of the policy that this node asks. */
  get askedWitnesses(): readonly Witness[] {
    const own = this.#parts.ownKey() ?? new Uint8Array();
    return this.#policy.witnesses.filter(
      ({ url, key }) => url !== undefined && !sameBytes(key.publicKey, own),
    );
  }

  get isStopped(): boolean {
    return this.#stop.isStopped;
  }

  get newest(): string | undefined {
    return this.#newest?.note;
  }

  /** Reads what an earlier process has kept, before anything is signed for clients. */
  async start(): Promise<void> {
    await this.#stop.load();
    const origin = await this.#review();
    const kept = await this.#parts.files.read(file);
    // A file that is damaged costs the wait for one round.
    if (this.#policy.quorum !== "none" && kept?.startsWith(`${origin}\n`) === true)
      this.#newest = this.#counted(kept);
  }

  /** Returns the newest checkpoint that meets the quorum, if this round has brought one. */
  async round(signal: AbortSignal): Promise<string | undefined> {
    this.earlyMs = undefined;
    try {
      await this.#review();
      for (let attempt = 1; ; attempt++) {
        const checkpoint = await this.#parts.integrity().checkpoint(node);
        const answers = await this.#askAll(checkpoint, withDeadline(signal));
        if (signal.aborted) return undefined;
        this.#answers = answers;
        if (this.#parts.signer.contradiction !== undefined) throw this.#parts.signer.contradiction;
        const isOvertaken = answers.some(([, { kind }]) => kind === "ahead");
        if (!isOvertaken || attempt === attemptsMax) return await this.#conclude(checkpoint);
      }
    } catch (error) {
      if (!(error instanceof LedgerError)) throw error;
      this.failure = this.isStopped
        ? "this node signs no new state, because a witness has cosigned another history"
        : error.message;
      this.#tell(this.isStopped ? [] : [this.failure]);
      return undefined;
    }
  }

  metrics(): string {
    const outcomes = this.#answers.map(([{ name }, { kind }]) => [name, kind] as const);
    return cosigningLines({
      ...(this.#newest ?? { size: 0, seconds: 0 }),
      outcomes,
      isStopped: this.#stop.isStopped,
    });
  }

  /** Returns the origin of the log. */
  async #review(): Promise<string> {
    const { origin } = await this.#parts.integrity().verifierKeys(node);
    if (this.newest?.startsWith(`${origin}\n`) === false) this.#newest = undefined;
    await this.#stop.review(origin);
    return origin;
  }

  async #askAll(checkpoint: SignedCheckpoint, signal: AbortSignal): Promise<Answers> {
    const question = questionOf(this.#parts.integrity(), node, checkpoint, signal);
    return await Promise.all(
      this.askedWitnesses.map(async (witness) => {
        const answer = await askWitness(witness, this.#sizes.get(witness.name) ?? 0, question);
        const outcome = await this.#checked(answer, witness, checkpoint.origin, signal);
        if (outcome.kind === "cosigned") this.#sizes.set(witness.name, checkpoint.size);
        else this.#sizes.delete(witness.name);
        return [witness, outcome] as const;
      }),
    );
  }

  /** Stops the signing if a witness that claims another history can prove it. Either way that witness counts as refusing. */
  async #checked(outcome: Outcome, witness: Witness, origin: string, signal: AbortSignal): Promise<Outcome> {
    if (outcome.kind !== "forked" && outcome.kind !== "ahead") return outcome;
    const { signer } = this.#parts;
    const integrity = this.#parts.integrity();
    const { size } = await integrity.treeHead(node, undefined, "rfc6962");
    // Another server on the same database came first.
    if (outcome.kind === "ahead" && outcome.size <= size) return outcome;
    const proof = await fetchOwnCheckpoint(witness, { origin, signer, signal });
    const difference = proof && (await differenceFromLog(proof, integrity));
    if (proof !== undefined && difference !== undefined) {
      await this.#stop.begin(origin, witness, difference, proof);
      return { kind: "refused", why: difference };
    }
    const claim =
      outcome.kind === "ahead"
        ? `has cosigned ${outcome.size} leaves, and the log has only ${size}`
        : outcome.why;
    const remedy = "find out whether this ledger was restored from an older copy, or the witness is faulty";
    return {
      kind: "refused",
      why: `it says that it ${claim}, but serves no such checkpoint of this log; ${remedy}`,
    };
  }

  async #conclude(checkpoint: SignedCheckpoint): Promise<string | undefined> {
    const note = withCosignatures(checkpoint.note, this.#answers);
    const saidBy = (kinds: readonly Outcome["kind"][]): string[] =>
      this.#answers
        .filter(([, { kind }]) => kinds.includes(kind))
        .map(
          ([{ name }, outcome]) => `${name}: ${"why" in outcome ? outcome.why : "another server came first"}`,
        );
    const counted = this.#counted(note);
    if (counted === undefined) {
      // Every reader is told this, and what witnesses answer may show their addresses.
      const missed = `the quorum ${this.#policy.quorum} is not met`;
      this.earlyMs = saidBy(["away", "ahead"]).length > 0 ? earlyRoundsMs[this.#misses] : undefined;
      this.#misses += 1;
      this.failure = this.earlyMs === undefined ? missed : undefined;
      this.#tell([missed, ...saidBy(["refused", "away", "busy", "ahead"])]);
      return undefined;
    }
    this.failure = undefined;
    this.#misses = 0;
    this.#newest = counted;
    const { files } = this.#parts;
    const unsaved = await files.write(file, note).then(
      () => [],
      (error: unknown) => [`${files.pathOf(file)} cannot be written: ${systemErrorText(error)}`],
    );
    this.#tell([...saidBy(["refused"]), ...unsaved]);
    return note;
  }

  /** Returns undefined unless it is a note that meets the quorum. */
  #counted(note: string | undefined): Counted | undefined {
    const cosignatures = verifiedCosignatures(note ?? "", this.#policy.witnesses);
    const names = cosignatures.map(({ witness }) => witness.name);
    if (note === undefined || !meetsQuorum(this.#policy, names)) return undefined;
    const times = cosignatures.map(({ seconds }) => Number(seconds));
    const size = Number(note.split("\n")[1]);
    return { note, size, seconds: times.length === 0 ? 0 : Math.min(...times) };
  }

  #tell(troubles: readonly string[]): void {
    const { notices } = this.#parts;
    if (troubles.length === 0) notices.clear(notice);
    else notices.raise(notice, { ok: true, detail: troubles.join("; ") });
  }
}
