/**
 * Finds out that contexts do not exist, with one call to each node for all of them. Each reading of a chat looks for its feedback, and
 * most chats have none. An ordinary read would cost a call to the context's leader, and one from there to each node.
 *
 * @module
 */

import { StoredContextsSchema } from "../../gen/converge/peer/v1/forward_pb.ts";
import type { Store } from "../../record/ledger/store-port.ts";
import { inSameTurn } from "../../system/tasks/same-turn.ts";
import { type ForwardedCall, mapped } from "../forwarding/call-codecs.ts";
import type { ClusterParts } from "../forwarding/cluster-parts.ts";
import { rosterMark } from "../rules/view.ts";
import { OptionalCalls } from "./optional-calls.ts";

const contextIdsCodec = mapped(
  StoredContextsSchema,
  (contextIds: readonly string[]) => ({ contextIds }),
  ({ contextIds }) => contextIds,
);

export const forwardedStoredContexts: ForwardedCall<readonly string[], readonly string[]> = {
  method: "stored-contexts",
  question: contextIdsCodec,
  answer: contextIdsCodec,
};

const idsPerCallMax = 256;

export class AbsentContexts {
  /** Resolves with true only if no node has an entry of the context. Never rejects. */
  readonly isAbsent: (contextId: string) => Promise<boolean>;
  readonly #parts: ClusterParts;
  readonly #store: Pick<Store, "head">;
  readonly #calls: OptionalCalls;

  constructor(parts: ClusterParts, store: Pick<Store, "head">) {
    this.#parts = parts;
    this.#store = store;
    this.#calls = new OptionalCalls(parts);
    const run = (contextIds: readonly string[]): Promise<boolean>[] => {
      const absent = this.#absentAmong(contextIds).catch(() => undefined);
      return contextIds.map(async (contextId) => (await absent)?.has(contextId) === true);
    };
    this.isAbsent = inSameTurn(idsPerCallMax, run, () => parts.clock.yield());
  }

  /** Returns those of which this node has entries, committed or not. Rejects with StoreError. */
  async storedAmong(contextIds: readonly string[]): Promise<string[]> {
    const heads = await Promise.all(contextIds.map((contextId) => this.#store.head(contextId)));
    return contextIds.filter((_, at) => heads[at] !== undefined);
  }

  async #absentAmong(contextIds: readonly string[]): Promise<ReadonlySet<string> | undefined> {
    const { view, timing } = this.#parts;
    const mark = this.#balancedAmong();
    const others = view.roster().filter((nodeId) => nodeId !== view.selfId);
    if (mark === undefined || !others.every((nodeId) => this.#calls.mayAsk(nodeId))) return undefined;
    const unstored = new Set(contextIds).difference(new Set(await this.storedAmong(contextIds)));
    if (unstored.size === 0) return undefined;
    const options = { timeoutMs: timing.readRetryMs };
    const answers = await Promise.all(
      others.map((nodeId) => this.#calls.ask(nodeId, forwardedStoredContexts, [...unstored], options)),
    );
    if (answers.includes(undefined) || this.#balancedAmong() !== mark) return undefined;
    return unstored.difference(new Set(answers.flat()));
  }

  /** Returns undefined while copies may move: one could leave a node that is asked late for one that was asked early. */
  #balancedAmong(): string | undefined {
    const { view, hasher } = this.#parts;
    const roster = view.roster();
    const mark = rosterMark(roster, hasher);
    return roster.every((nodeId) => view.placedAmong(nodeId) === mark) ? mark : undefined;
  }
}
