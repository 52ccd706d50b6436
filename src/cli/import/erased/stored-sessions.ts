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
  readonly #bySession = new Map<string, string[]>();
  readonly #byProject = new Map<string, string[]>();
  /** The main contexts that were not asked yet, the oldest first. */
  readonly #unasked: Listed[] = [];
  #erased: Promise<readonly string[]> = Promise.resolve([]);

  constructor(contexts: readonly Listed[]) {
    for (const context of contexts) {
      const { project, session, subagent } = partsOf(context.contextId);
      this.#bySession.getOrInsert(session, []).push(context.contextId);
      if (subagent !== "") continue;
      this.#byProject.getOrInsert(project, []).push(context.contextId);
      this.#unasked.push(context);
    }
    this.#unasked.sort((a, b) => Number(a.lastAppendedAtNs - b.lastAppendedAtNs));
  }

  /** In all projects, and with those of its subagents. */
  ofSession(session: string): readonly string[] {
    return this.#bySession.get(session) ?? [];
  }

  ofProject(project: string): readonly string[] {
    return this.#byProject.get(project) ?? [];
  }

  /** Returns at least the main contexts with an erasure that have changed since a time. Each is tested once. */
  erasedSince(
    sinceMs: number,
    hasErasure: (contextId: string) => Promise<boolean>,
  ): Promise<readonly string[]> {
    const older = this.#unasked.findLastIndex(
      ({ lastAppendedAtNs }) => lastAppendedAtNs / 1_000_000n < sinceMs,
    );
    const asked = this.#unasked.splice(older + 1).map(({ contextId }) => contextId);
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
