/**
 * The contexts that this node answers for in searches. Their assignments are read once, and follow the changes of replicas.
 *
 * @module
 */

import type { Clock } from "../../core/ports.ts";
import type { ContextShare } from "../../indexes/search/index-port.ts";
import type { Replicas } from "../replication/replicas.ts";
import { answersFor, type Assignment, assignmentOf, type SharePurpose } from "../rules/search-share.ts";
import { hasBegun } from "../rules/terms.ts";
import type { Replica } from "../store/tables.ts";

/** Assignments of further contexts are read again when they are needed. */
const contextsKeptMax = 250_000;
const readsPerTurn = 256;

type ReplicaSource = Pick<Replicas, "current" | "onReassigned">;

export class ContextShares {
  readonly #replicas: ReplicaSource;
  readonly #clock: Pick<Clock, "yield">;
  readonly #selfId: string;
  readonly #byContext = new Map<string, Assignment>();
  /** Contexts with the same nodes share one object. */
  readonly #distinct = new Map<string, Assignment>();
  #changes = 0;

  constructor(replicas: ReplicaSource, clock: Pick<Clock, "yield">, selfId: string) {
    this.#replicas = replicas;
    this.#clock = clock;
    this.#selfId = selfId;
    replicas.onReassigned((before, after) => this.#reassigned(before, after));
  }

  /** Changes when a context gets another assignment, and not when one begins. */
  get version(): string {
    return String(this.#changes);
  }

  among(asked: readonly string[], purpose: SharePurpose): ContextShare {
    const decisions = new Map<Assignment, boolean>();
    const decide = (assignment: Assignment): boolean => answersFor(assignment, this.#selfId, asked, purpose);
    return {
      version: `${this.version} ${purpose} ${asked.join("")}`,
      select: async (contextIds) => {
        const selected: boolean[] = [];
        let reads = 0;
        for (const contextId of contextIds) {
          const known = this.#byContext.get(contextId);
          if (known === undefined && ++reads % readsPerTurn === 0) await this.#clock.yield();
          selected.push(decisions.getOrInsertComputed(known ?? (await this.#read(contextId)), decide));
        }
        return selected;
      },
    };
  }

  async #read(contextId: string): Promise<Assignment> {
    const changesBefore = this.#changes;
    const assignment = this.#assignmentOf(await this.#replicas.current(contextId));
    if (this.#changes === changesBefore && this.#byContext.size < contextsKeptMax)
      this.#byContext.set(contextId, assignment);
    return assignment;
  }

  #reassigned(before: Replica | undefined, after: Replica): void {
    const known = this.#byContext.get(after.contextId);
    if (known === undefined) {
      if (before !== undefined && hasBegun(before)) this.#changes += 1;
      return;
    }
    const assignment = this.#assignmentOf(after);
    if (assignment === known) return;
    this.#byContext.set(after.contextId, assignment);
    this.#changes += 1;
  }

  #assignmentOf(replica: Replica | undefined): Assignment {
    const assignment = assignmentOf(replica, this.#selfId);
    return this.#distinct.getOrInsert(`${assignment.leader} ${assignment.holders.join("")}`, assignment);
  }
}
