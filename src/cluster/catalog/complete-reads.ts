/**
 * The reads from which rows are made. Without enough replicas the cluster answers from a copy that may be short, and a row must
 * not keep that.
 *
 * @module
 */

import { isFeedbackContext } from "../../readers/feedback/contexts.ts";
import { answerFrom } from "../../record/ledger/context-set.ts";
import type { ContextPage, GetRequest, LedgerApi } from "../../record/ledger/ledger-api.ts";
import type { GetResult } from "../../record/ledger/reader.ts";
import type { ListRange } from "../../record/ledger/store-port.ts";
import { canDoWithout } from "../forwarding/missing-nodes.ts";
import type { ClusterParts } from "../forwarding/cluster-parts.ts";
import { notExchanged } from "../replication/refusals.ts";
import type { AbsentContexts } from "./absent-contexts.ts";
import { type NodeContacts, nodesMissing } from "./node-contacts.ts";

export interface CompleteReadsParts {
  readonly cluster: ClusterParts;
  readonly contacts: NodeContacts;
  readonly absent: Pick<AbsentContexts, "isAbsent">;
  readonly ledger: () => Pick<LedgerApi, "get" | "list">;
}

/** Methods reject with UNAVAILABLE if the answer may lack acknowledged entries, or would wait for a node that hangs. */
export class CompleteReads implements Pick<LedgerApi, "get" | "list"> {
  readonly #parts: CompleteReadsParts;

  constructor(parts: CompleteReadsParts) {
    this.#parts = parts;
  }

  async get(request: GetRequest, signal?: AbortSignal): Promise<GetResult> {
    this.#checkNodes();
    const { absent, ledger } = this.#parts;
    const isAbsent = isFeedbackContext(request.contextId) && (await absent.isAbsent(request.contextId));
    const result = (isAbsent ? answerFrom([], request) : undefined) ?? (await ledger().get(request, signal));
    this.#checkNodes();
    return result;
  }

  /** A dead node whose contexts the others have does not count as unanswered. */
  async list(range: ListRange): Promise<ContextPage> {
    this.#checkNodes();
    const page = await this.#parts.ledger().list({ ...range, withoutNodes: this.#dead });
    this.#checkNodes();
    return page;
  }

  get #dead(): string[] {
    const { view } = this.#parts.cluster;
    return view.roster().filter((nodeId) => !view.isAlive(nodeId));
  }

  #checkNodes(): void {
    const { cluster, contacts } = this.#parts;
    const { view } = cluster;
    if (!view.hasExchanged) throw notExchanged();
    const { unresponsive } = contacts;
    if (unresponsive.length > 0) throw nodesMissing(view, unresponsive);
    const unable = view.roster().filter((nodeId) => !view.isAlive(nodeId) || !view.canWrite(nodeId));
    if (unable.length > 1 || !canDoWithout(this.#dead, cluster)) throw nodesMissing(view, unable);
  }
}
