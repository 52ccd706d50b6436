import type { MemberTags } from "./member.ts";
import type { RunFile } from "../peers/run-file.ts";
import { isNobodyThere } from "../rules/failures.ts";
import { passed, type PlacedRun, type Run, type RunClaim, type RunVerdict } from "../rules/runs.ts";
import { asError, LedgerError } from "../../core/errors.ts";
import type { Log } from "../../core/log.ts";
import type { Clock } from "../../core/ports.ts";
import { delay } from "../../system/tasks/delay.ts";

/** How this node asks others; there is none while its part in the cluster restarts. */
export interface AdmissionWays {
  /** Rejects with LedgerError. */
  readonly claim: (nodeId: string, claim: RunClaim) => Promise<RunVerdict>;
  /** Tells if a run of another node answers where it was. */
  readonly isRunning: (nodeId: string, run: PlacedRun) => Promise<boolean>;
  /** Another process counts as its node now. */
  readonly onSettled: () => void;
  /** This process is never let in. */
  readonly onRefused: () => void;
}

export interface AdmissionParts {
  readonly runs: Pick<RunFile, "begin" | "lineage" | "current" | "register" | "step" | "save">;
  readonly clock: Clock;
  readonly random: () => number;
  readonly log: Log;
  /** Where this node gossips. */
  readonly address: () => string;
  /** The other ledger nodes that are there; undefined while this one does not gossip. */
  readonly others: () => readonly string[] | undefined;
  /** How many other ledger nodes it knows, dead ones too. */
  readonly othersKnown: () => number;
  /** This process was let in, or is refused. */
  readonly onDecided: () => void;
}

/** Why this process is not the one that counts as its node. */
export interface RunRefusal {
  /** The one that does. */
  readonly known: PlacedRun;
  readonly isRunning: boolean;
}

/** Between attempts, on average. */
const retryMs = 200;
/** After so long those that do not answer are passed over, if the others are as many. */
const patienceMs = 2000;
/** For all others to agree on a process that gives way otherwise; longer than they hold the node for its rival. */
const givesWayMs = 10_000;
/** How often this process takes a step, at the most. */
const stepMs = 1000;
/** Others that hear of each step. */
const toldMax = 8;
/** How late it may be written that another process took one. */
const savedMs = 5000;
/** Runs that one node may name, one after the other, before it is asked again later. */
const namedMax = 4;
/** For a process that may have the id of this node to answer. */
const searchMs = 1000;
/** For the last step of a process that stops. */
const lastStepMs = 500;

/**
 * The place of this process as its node in the cluster, which a copy of its data directory may want as well: see `cluster/rules/runs.ts`.
 * It has it once all others that are there have settled on it, and gives others theirs.
 */
export class Admission {
  readonly #parts: AdmissionParts;
  #ways: AdmissionWays | undefined;
  #isLetIn = false;
  #refusal: RunRefusal | undefined;
  #isWanted = false;
  #isEntering = false;
  /** Who has settled on this process. */
  readonly #settled = new Set<string>();
  readonly #settling = new Map<string, Promise<void>>();
  /** What of this node's earlier runs others know, by node id. */
  readonly #after = new Map<string, Run>();
  /** Asks where a process may be that has the id of this node. */
  #look: (() => Promise<unknown>) | undefined;
  /** It was there, and is to be let in or give way first. */
  #hasRival = false;
  /** The process that goes on unless every other node agrees on this one. */
  #givesWayTo: RunRefusal | undefined;
  /** Others hear of no later step: after a crash they would take this directory for a copy that is behind. */
  #savedStep = 0;
  #steppedMs = Number.NEGATIVE_INFINITY;
  #cancelStep: (() => void) | undefined;
  #cancelSave: (() => void) | undefined;
  /** Why the runs are not on disk, as the log has it. */
  #trouble: string | undefined;

  constructor(parts: AdmissionParts) {
    this.#parts = parts;
  }

  get isLetIn(): boolean {
    return this.#isLetIn;
  }

  /** Why this process is never let in; undefined as long as it may be. */
  get refusal(): RunRefusal | undefined {
    return this.#refusal;
  }

  /** What this node cannot do before it can be let in; undefined if nothing is in its way. */
  get trouble(): string | undefined {
    return this.#trouble;
  }

  /** Which process this is. */
  get run(): string {
    return this.#parts.runs.current.run;
  }

  /** Begins to ask and to answer. The data directory is this process's alone. Rejects with Error if this user cannot read it. */
  async begin(ways: AdmissionWays): Promise<void> {
    const damage = await this.#parts.runs.begin();
    if (damage !== undefined)
      this.#parts.log.warn("this node has lost its record of the other nodes' processes", { damage });
    this.#ways = ways;
    // It is on disk by the time there is somebody to ask.
    this.#save().catch(reportError);
    if (this.#isWanted) this.enter(false);
  }

  /** Ends that, after others have heard how far this process came. */
  async end(): Promise<void> {
    if (this.#cancelStep !== undefined)
      await Promise.race([this.#step(), delay(this.#parts.clock, lastStepMs)]);
    this.#ways = undefined;
    if (this.#cancelSave !== undefined) await this.#save();
  }

  /** Tells if a process of another node is the one that counts. One that names no run does. */
  counts(nodeId: string, run: string | undefined): boolean {
    return run === undefined || this.#parts.runs.register.known.get(nodeId)?.run === run;
  }

  /** This node knows who there is: it asks all of them to let it in. One that is a cluster of its own asks nobody. */
  enter(isAlone: boolean): void {
    this.#isWanted = true;
    if (this.#isLetIn || this.#isEntering || this.#refusal !== undefined) return;
    if (isAlone) return this.#letIn();
    this.#isEntering = true;
    this.#enter()
      .finally(() => (this.#isEntering = false))
      .catch(reportError);
  }

  /** This node is not part of its cluster any more, and has to be let in by the next one. */
  left(): void {
    this.#isWanted = false;
    this.#isLetIn = false;
    this.#settled.clear();
  }

  /** Somebody says that this node is somewhere else: `look` asks there, and {@link metItself} hears who answers. */
  lookFor(look: () => Promise<unknown>): void {
    if (!this.#isLetIn) this.#look = look;
  }

  /**
   * A process with the id of this node has answered at `address`. It may be this one, by way of an address that leads to many. Of
   * two that nobody has let in yet the lower run waits. The higher asks before it gives way: others may refuse the lower.
   */
  metItself({ run, phase }: Pick<MemberTags, "run" | "phase">, address: string): void {
    if (run === this.run || this.#settled.size > 0) return;
    const rival = { known: { run: run ?? "", step: 0, address }, isRunning: true };
    if (run === undefined || phase === "joined") return this.#refuse(rival);
    this.#hasRival = this.#isLetIn || run > this.run;
    if (!this.#hasRival) this.#givesWayTo = rival;
  }

  /** Another node has come, or come back: it may not know this process. */
  met(nodeId: string): void {
    this.#settled.delete(nodeId);
    if (this.#isLetIn) this.#settleWith(nodeId).catch(reportError);
  }

  /** This node has stored or promised something that others count on: a copy that was made before is behind. Costs next to nothing. */
  acted(): void {
    if (this.#cancelStep !== undefined || this.#settled.size === 0) return;
    const { clock } = this.#parts;
    const waitMs = Math.max(0, this.#steppedMs + stepMs - clock.monotonicMs());
    this.#cancelStep = clock.after(waitMs, () => {
      this.#step().catch(reportError);
    });
  }

  /** Answers a process that claims to be another node. */
  async answer(nodeId: string, claim: RunClaim): Promise<RunVerdict> {
    const { register } = this.#parts.runs;
    const known = register.known.get(nodeId);
    const isNew = known?.run !== claim.run.run;
    const judge = (changes: Partial<RunClaim> = {}): RunVerdict =>
      register.judge(nodeId, { ...claim, ...changes }, this.#parts.clock.monotonicMs());
    // Where the last one was it cannot be any more if the new one is there.
    const isThere = async (): Promise<boolean> =>
      isNew &&
      known !== undefined &&
      known.address !== claim.run.address &&
      (await this.#ways?.isRunning(nodeId, known)) === true;
    let verdict = judge();
    if (verdict.kind === "known" && claim.isLetIn && isNew) {
      if (await isThere()) return { ...verdict, isRunning: true };
      verdict = judge({ after: known });
    }
    if (verdict.kind !== "granted" || claim.stage === "release") return verdict;
    if (claim.stage === "hold") {
      if (known === undefined || !(await isThere())) return verdict;
      judge({ stage: "release" });
      return { kind: "known", known, isRunning: true };
    }
    if (!isNew) {
      this.#cancelSave ??= this.#parts.clock.after(savedMs, () => {
        this.#save().catch(reportError);
      });
      return verdict;
    }
    await this.#save();
    // It does not count on this process before it is told of it.
    this.#settled.delete(nodeId);
    this.#ways?.onSettled();
    if (this.#isLetIn && !this.#settling.has(nodeId)) await this.#settleWith(nodeId);
    return verdict;
  }

  async #enter(): Promise<void> {
    const { clock, random } = this.#parts;
    const sinceMs = clock.monotonicMs();
    while (this.#isWanted && this.#ways !== undefined) {
      if ((await this.#isAgreed(sinceMs + patienceMs)) && this.#refusal === undefined) return this.#letIn();
      if (clock.monotonicMs() >= sinceMs + givesWayMs) this.#refusal ??= this.#givesWayTo;
      if (this.#refusal !== undefined) return this.#giveUp();
      await delay(clock, retryMs * (0.5 + random()));
    }
  }

  /** Asks everybody once, and from `lateMs` on does without some. */
  async #isAgreed(lateMs: number): Promise<boolean> {
    if (!(await this.#save()) || (await this.#isRivalThere())) return false;
    const others = [...(this.#parts.others() ?? [])];
    if (others.length === 0) return this.#parts.others() !== undefined && this.#givesWayTo === undefined;
    const answers = await this.#askAll(others, "hold");
    // Whoever has been heard of since may be on the side of another one.
    const more = (this.#parts.others() ?? []).filter((nodeId) => !others.includes(nodeId));
    others.push(...more);
    if (!answers.includes("no")) answers.push(...(await this.#askAll(more, "hold")));
    const silent = answers.filter((answer) => answer === "silent").length;
    const isLate = this.#parts.clock.monotonicMs() >= lateMs;
    const isEnough = silent === 0 || (isLate && 2 * silent <= others.length);
    const willing = others.filter((_, index) => answers[index] === "yes");
    const isOutranked = this.#givesWayTo !== undefined && willing.length < this.#parts.othersKnown();
    const isOpposed = answers.includes("no") || isOutranked || this.#refusal !== undefined;
    if (!isOpposed && isEnough && willing.length > 0) {
      const settled = await this.#askAll(willing, "settle");
      if (settled.every((answer) => answer === "yes")) {
        for (const nodeId of willing) this.#settled.add(nodeId);
        return true;
      }
    }
    await this.#askAll(willing, "release");
    return false;
  }

  async #isRivalThere(): Promise<boolean> {
    this.#hasRival = false;
    if (this.#look !== undefined)
      await Promise.race([this.#look().catch(() => undefined), delay(this.#parts.clock, searchMs)]);
    if (!this.#hasRival) this.#look = undefined;
    return this.#hasRival || this.#refusal !== undefined;
  }

  async #askAll(nodeIds: readonly string[], stage: RunClaim["stage"]): Promise<Answer[]> {
    return await Promise.all(nodeIds.map((nodeId) => this.#ask(nodeId, stage)));
  }

  async #ask(nodeId: string, stage: RunClaim["stage"]): Promise<Answer> {
    const { runs, address } = this.#parts;
    try {
      for (let named = 0; named < namedMax; named += 1) {
        const after = this.#after.get(nodeId) ?? runs.lineage.at(-2);
        const run = { run: this.run, step: this.#savedStep, address: address() };
        const claim = { stage, run, after, isLetIn: this.#settled.size > 0 };
        const verdict = (await this.#ways?.claim(nodeId, claim)) ?? { kind: "busy" };
        if (verdict.kind === "granted") return "yes";
        if (verdict.kind === "busy") return "no";
        const { known, isRunning } = verdict;
        const own = isRunning ? undefined : passed(runs.lineage, known);
        if (own === undefined) {
          if (claim.isLetIn) return { known, isRunning };
          this.#refuse({ known, isRunning });
          return "no";
        }
        this.#after.set(nodeId, own);
      }
      return "no";
    } catch (error) {
      return answerOf(error);
    }
  }

  /** Has one more node settle on this process, for as long as it is there. */
  #settleWith(nodeId: string): Promise<void> {
    return this.#settling.getOrInsertComputed(nodeId, () => this.#trySettling(nodeId));
  }

  async #trySettling(nodeId: string): Promise<void> {
    const answer = (await this.#save()) ? await this.#tell(nodeId) : "no";
    this.#settling.delete(nodeId);
    if (typeof answer === "object") await this.#contest(answer);
    if (answer === "yes") this.#settled.add(nodeId);
    else
      this.#parts.clock.after(retryMs, () => {
        const isThere =
          this.#isLetIn && this.#ways !== undefined && this.#parts.others()?.includes(nodeId) === true;
        if (isThere && !this.#settled.has(nodeId)) this.#settleWith(nodeId).catch(reportError);
      });
  }

  /** Whoever knows this process already needs one word only. */
  async #tell(nodeId: string): Promise<Answer> {
    const answer = await this.#ask(nodeId, "settle");
    if (answer !== "no") return answer;
    const held = await this.#ask(nodeId, "hold");
    return held === "yes" ? await this.#ask(nodeId, "settle") : held;
  }

  async #step(): Promise<void> {
    const { runs, clock } = this.#parts;
    this.#cancelStep?.();
    this.#cancelStep = undefined;
    this.#steppedMs = clock.monotonicMs();
    runs.step();
    if (!(await this.#save())) return;
    // A copy has to ask all of them, so a few that know are enough.
    const settled = [...this.#settled];
    const from = Math.floor(this.#parts.random() * settled.length);
    const told = [...settled.slice(from), ...settled.slice(0, from)].slice(0, toldMax);
    const answers = await this.#askAll(told, "settle");
    const rival = answers.find((answer) => typeof answer === "object");
    if (rival !== undefined) await this.#contest(rival);
  }

  /** Some have let in another run, as may happen while links are cut or others were away: the one goes on that more of them count. */
  async #contest(rival: RunRefusal): Promise<void> {
    const answers = await this.#askAll(this.#parts.others() ?? [], "settle");
    const own = answers.filter((answer) => answer === "yes").length;
    const lead = own - answers.filter((answer) => typeof answer === "object").length;
    if (lead < 0 || (lead === 0 && rival.known.run < this.run)) this.#refuse(rival);
  }

  /** Returns whether it is on disk; it is tried again whenever there is something to save. */
  async #save(): Promise<boolean> {
    this.#cancelSave?.();
    this.#cancelSave = undefined;
    try {
      const { step } = this.#parts.runs.current;
      await this.#parts.runs.save();
      this.#savedStep = Math.max(this.#savedStep, step);
      this.#trouble = undefined;
      return true;
    } catch (error) {
      const { message } = asError(error);
      if (message !== this.#trouble)
        this.#parts.log.warn("this node cannot save its record of the other nodes' processes", { error });
      this.#trouble = message;
      return false;
    }
  }

  #letIn(): void {
    this.#isLetIn = true;
    this.#givesWayTo = undefined;
    // Nodes that were passed over refuse the calls of this process until they are told of it.
    for (const nodeId of this.#parts.others() ?? [])
      if (!this.#settled.has(nodeId)) this.#settleWith(nodeId).catch(reportError);
    this.#parts.onDecided();
  }

  #refuse(refusal: RunRefusal): void {
    if (this.#refusal !== undefined) return;
    this.#refusal = refusal;
    this.#isLetIn = false;
    // Others may hold the node for it still, and are to be told.
    if (!this.#isEntering) this.#giveUp();
  }

  #giveUp(): void {
    this.#ways?.onRefused();
    this.#parts.onDecided();
  }
}

/** `gone` if nobody is there any more; or the run that it has let in beside this one. */
type Answer = "yes" | "no" | "silent" | "gone" | RunRefusal;

function answerOf(error: unknown): "silent" | "gone" {
  if (!(error instanceof LedgerError)) throw error;
  return isNobodyThere(error) ? "gone" : "silent";
}
