/**
 * The contexts of one agent, from one list. A list does not show erasures of single entries, so recent contexts are asked each.
 *
 * @module
 */

import type { ContextInfo } from "../../../gen/converge/ledger/v1/ledger_pb.ts";
import { inLanes } from "../../../system/in-lanes.ts";

/** Of the id `PREFIX + PROJECT/SESSION`, which the name of a subagent may follow. */
export interface ContextParts {
  readonly prefix: string;
  readonly project: string;
  readonly session: string;
  readonly subagent: string;
}

type Listed = Pick<ContextInfo, "contextId" | "lastAppendedAtNs">;

const lanes = 8;

export class StoredSessions {
  /** False if the list has failed. */
  readonly isComplete: boolean;
  readonly #bySession = new Map<string, string[]>();
  readonly #byProject = new Map<string, string[]>();
  /** The main contexts that were not asked yet, with their last change, or that of their file if it is known to be earlier. */
  readonly #unasked = new Map<string, number>();
  #erased: Promise<readonly string[]> = Promise.resolve([]);

  constructor(contexts: readonly Listed[], isComplete: boolean) {
    this.isComplete = isComplete;
    for (const context of contexts) {
      const { project, session, subagent } = partsOf(context.contextId);
      this.#bySession.getOrInsert(session, []).push(context.contextId);
      if (subagent !== "") continue;
      this.#byProject.getOrInsert(project, []).push(context.contextId);
      this.#unasked.set(context.contextId, Number(context.lastAppendedAtNs / 1_000_000n));
    }
  }

  /** In all projects, and with those of its subagents. */
  ofSession(session: string): readonly string[] {
    return this.#bySession.get(session) ?? [];
  }

  ofProject(project: string): readonly string[] {
    return this.#byProject.get(project) ?? [];
  }

  /** Returns at least the main contexts with an erasure that have changed since a time, as their files have. Each is asked once. */
  erasedSince(
    sinceMs: number,
    fileChangedAtMs: (contextId: string) => number,
    hasErasure: (contextId: string) => Promise<boolean>,
  ): Promise<readonly string[]> {
    const asked: string[] = [];
    for (const [contextId, changedAtMs] of this.#unasked) {
      if (changedAtMs < sinceMs) continue;
      const fileMs = fileChangedAtMs(contextId);
      if (fileMs < sinceMs) this.#unasked.set(contextId, fileMs);
      else asked.push(contextId);
    }
    for (const contextId of asked) this.#unasked.delete(contextId);
    this.#erased = this.#erased.then(async (known) => {
      const answers = await inLanes(asked, lanes, hasErasure);
      return [...known, ...asked.filter((_, index) => answers[index])];
    });
    return this.#erased;
  }
}

export function partsOf(contextId: string): ContextParts {
  const segments = contextId.split("/");
  const subagent = segments.at(-1)?.startsWith("subagents%2F") ? segments.pop() : undefined;
  const [session = "", project = ""] = [segments.pop(), segments.pop()];
  return { prefix: [...segments, ""].join("/"), project, session, subagent: subagent ?? "" };
}
