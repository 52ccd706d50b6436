/**
 * Lets one node read a chat for all. The others ask it for the row, and read for themselves whatever it does not give.
 *
 * @module
 */

import { shares } from "../../core/memory-shares.ts";
import { CatalogRowsRequestSchema, CatalogRowsSchema } from "../../gen/converge/peer/v1/forward_pb.ts";
import type { GivenRow, OtherCatalogs } from "../../indexes/catalog/catalog-parts.ts";
import type { Catalog } from "../../indexes/catalog/catalog.ts";
import { type GivenRows, giveRows } from "../../indexes/catalog/given-rows.ts";
import type { CatalogManifest } from "../../indexes/catalog/manifest.ts";
import { type ForwardedCall, plain } from "../forwarding/call-codecs.ts";
import type { ClusterParts } from "../forwarding/cluster-parts.ts";
import { placementOrder } from "../rules/placement.ts";
import { homeOf, rosterMark, stayingNodes } from "../rules/view.ts";
import { decodePosition } from "./cluster-position.ts";
import { OptionalCalls } from "./optional-calls.ts";

/** As CatalogRowsRequest. */
export interface RowsRequest {
  readonly ids: readonly string[];
  readonly terms: string;
  readonly conversationBytes: number;
}

export const forwardedCatalogRows: ForwardedCall<RowsRequest, GivenRows> = {
  method: "catalog-rows",
  question: plain(CatalogRowsRequestSchema),
  answer: plain(CatalogRowsSchema),
};

const idsPerCallMax = 256;

export class RowExchange implements OtherCatalogs {
  readonly #parts: ClusterParts;
  readonly #calls: OptionalCalls;

  constructor(parts: ClusterParts) {
    this.#parts = parts;
    this.#calls = new OptionalCalls(parts);
  }

  /** A context falls to the node that is placed to lead it, which has its entries at hand. */
  divide(ids: readonly string[], begun: CatalogManifest): Map<string, string[]> {
    const { view, hasher } = this.#parts;
    const byNode = new Map<string, string[]>();
    const nodeIds = stayingNodes(view);
    if (!nodeIds.some((nodeId) => this.#calls.mayAsk(nodeId)) || this.#termsOf(begun) === undefined)
      return byNode;
    for (const id of ids) {
      const nodeId = homeOf(placementOrder(id, nodeIds, hasher), view);
      if (nodeId !== undefined && this.#calls.mayAsk(nodeId)) byNode.getOrInsert(nodeId, []).push(id);
    }
    return byNode;
  }

  async *rowsFrom(
    nodeId: string,
    ids: readonly string[],
    begun: CatalogManifest,
  ): AsyncGenerator<readonly GivenRow[], void> {
    const { forwardMs: timeoutMs } = this.#parts.timing;
    const { conversationBytes } = shares;
    const terms = this.#termsOf(begun);
    if (terms === undefined) return;
    for (let left = ids; left.length > 0;) {
      const asked = left.slice(0, idsPerCallMax);
      const request = { ids: asked, terms, conversationBytes };
      const isUseful = ({ later }: GivenRows): boolean => later.length < asked.length;
      const given = await this.#calls.ask(nodeId, forwardedCatalogRows, request, { timeoutMs, isUseful });
      if (given === undefined) return;
      yield given.rows;
      left = [...given.later, ...left.slice(asked.length)];
    }
  }

  /** Rejects with StoreError or LedgerError. */
  async answer(catalog: Catalog | undefined, request: RowsRequest): Promise<GivenRows> {
    const { ids, terms, conversationBytes } = request;
    const fits = (manifest: CatalogManifest): boolean => this.#termsOf(manifest) === terms;
    // With less memory, this node may have abridged a chat that the other reads whole.
    const mayGive = catalog !== undefined && shares.conversationBytes >= conversationBytes;
    const given = mayGive ? await giveRows(catalog, ids.slice(0, idsPerCallMax), fits) : undefined;
    return given ?? { rows: [], later: ids };
  }

  /**
   * Returns all that two catalogs must have in common; undefined if this one has missed a node. That node may have told only the other
   * catalog of an erasure, and would not tell it again.
   */
  #termsOf({ revision, generation, attributeNames, position }: CatalogManifest): string | undefined {
    const nodes = decodePosition(position)?.nodes;
    if (nodes === undefined || Object.values(nodes).some(({ isSilent }) => isSilent)) return undefined;
    const roster = rosterMark(Object.keys(nodes), this.#parts.hasher);
    return [revision, generation, attributeNames?.version ?? 0, roster].join(" ");
  }
}
