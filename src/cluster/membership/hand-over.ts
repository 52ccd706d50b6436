import { refused } from "../../core/reasons.ts";
import type { LedgerError } from "../../core/errors.ts";
import { isHere, type Member } from "./member.ts";
import type { GossipClusterOptions } from "./gossip-cluster.ts";
import { delay } from "../../system/tasks/delay.ts";

type HandOverOptions = Pick<
  GossipClusterOptions,
  "clock" | "copiesLeft" | "isNeededByConsumers" | "copiesWaitMs" | "self" | "ledger"
>;

/** How often it is asked whether something is left. */
const lookMs = 500;
/** So long nodes hear of each other that they are to leave, before one of them has: two that are told together must not both go. */
const heardMs = 1000;

/** What a node that is to leave waits for: others take over all that it keeps. They do as long as it says that it leaves. */
export class HandOver {
  /** The node was told to leave, and has not left. */
  isWanted = false;
  readonly #options: HandOverOptions;
  readonly #members: () => readonly Member[];

  constructor(options: HandOverOptions, members: () => readonly Member[]) {
    this.#options = options;
    this.#members = members;
  }

  /**
   * Resolves when nothing is left, or that takes too long, or nobody is there for it; {@link check} tells which. Rejects when
   * `signal` is aborted.
   */
  async wait(signal: AbortSignal): Promise<void> {
    const { clock, copiesWaitMs: waitMs = 10_000 } = this.#options;
    const beganMs = clock.monotonicMs();
    let helpedMs = beganMs;
    for (let nowMs = beganMs; !signal.aborted && nowMs < beganMs + waitMs; nowMs = clock.monotonicMs()) {
      const others = this.#others();
      if (others.some(canTakeOver)) {
        helpedMs = nowMs;
        if (nowMs >= beganMs + heardMs && !(await this.#isNeeded())) break;
      } else if (nowMs >= helpedMs + changeMs(others)) break;
      await delay(clock, lookMs);
    }
    signal.throwIfAborted();
  }

  /**
   * Rejects with COPIES_MISSING if others have not taken over everything, and if nobody who stays is there: without this node
   * no new context could be begun. It is not wanted any more then, and goes on as before.
   */
  async check(): Promise<void> {
    const others = this.#others();
    const isLast = !others.some(canTakeOver);
    if (!isLast && !(await this.#isNeeded())) return;
    if (isLast) this.isWanted = false;
    throw copiesMissing(await this.#options.copiesLeft(), others);
  }

  async #isNeeded(): Promise<boolean> {
    const { self, copiesLeft, isNeededByConsumers } = this.#options;
    // It may have begun contexts alone that are not stored yet.
    if (self().tags("").keepsAlone === true) return true;
    return (await copiesLeft(1)) > 0 || (this.isWanted && isNeededByConsumers?.() === true);
  }

  /** Everybody else on the roster, as gossip has them. */
  #others(): readonly OtherNode[] {
    const { self: selfNow, ledger } = this.#options;
    const alive = this.#members().filter(isHere);
    const tagsOf = new Map(alive.map(({ tags }) => [tags.nodeId, tags]));
    const self = selfNow().nodeId;
    return ledger.roster
      .members()
      .filter(({ nodeId }) => nodeId !== self)
      .map(({ nodeId, name }) => {
        const tags = tagsOf.get(nodeId);
        const isAlive = tags !== undefined;
        const isLeaving = tags?.isLeaving === true;
        return { name, isAlive, isLeaving, staysFirst: isAlive && isLeaving && nodeId < self };
      });
  }
}

interface OtherNode {
  readonly name: string;
  readonly isAlive: boolean;
  readonly isLeaving: boolean;
  /** Of nodes that are all to leave, the one with the lowest id stays, so that the others can. */
  readonly staysFirst: boolean;
}

/** Returns how long to wait for one of those that are to leave to say that it stays. The one that is to stay gives up first. */
function changeMs(others: readonly OtherNode[]): number {
  if (!others.some(({ isAlive }) => isAlive)) return 0;
  return others.some(({ staysFirst }) => staysFirst) ? 4 * heardMs : heardMs;
}

function canTakeOver({ isAlive, isLeaving }: OtherNode): boolean {
  return isAlive && !isLeaving;
}

function copiesMissing(contexts: number, others: readonly OtherNode[]): LedgerError {
  const what = contexts === 1 ? "1 context" : contexts === 0 ? "what it stores" : `${contexts} contexts`;
  const ofThisNode = contexts === 0 ? "what this node stores" : `${what} of this node`;
  const silent = others.filter(({ isAlive }) => !isAlive).map(({ name }) => name);
  const who = silent.length === 0 ? "" : `; ${silent.join(", ")} ${silent.length === 1 ? "is" : "are"} dead`;
  let text = `others have not taken over ${ofThisNode} yet${who}`;
  let remedy = "try again: they continue meanwhile";
  if (others.length === 0) {
    text = `this is the only node of its cluster, so no other node can take over ${what} from it`;
    remedy = "let another node join first, or stop the server to end it";
  } else if (!others.some(canTakeOver)) {
    text = `no remaining node can take over ${ofThisNode}${who}`;
    remedy = "this node stays, so that others can leave; to let it leave, tell one of them to join again";
  }
  if (silent.length > 0)
    remedy = "try again when all nodes are back, or after members forget for those that will not return";
  // What was begun alone may not be stored yet.
  const value = Math.max(1, contexts);
  return refused("COPIES_MISSING", text, { value, remedy });
}
