/**
 * The rows that a caller may see. A row was read with the server's rights, so it answers only a caller who may read all its contexts.
 *
 * @module
 */

import type { Pass } from "../../record/access/pass.ts";
import { readableParts } from "../../record/access/readable-list.ts";
import { covers, onAll, onContext } from "../../record/access/scopes.ts";
import type { ContextPart } from "../search/selection.ts";
import type { IdRange } from "../../record/store/catalog-store.ts";
import { rangeOf } from "./id-ranges.ts";
import { chatIdOf } from "./relatives.ts";
import { copyOf } from "./row-body.ts";
import type { Row } from "../../readers/rows/row.ts";

export type CatalogPass = Pick<Pass, "caller" | "demand">;

export class Rights {
  readonly readsAll: boolean;
  readonly #pass: CatalogPass;

  constructor(pass: CatalogPass) {
    this.#pass = pass;
    this.readsAll = covers(pass.caller.scopes, onAll("read"));
  }

  /** Equal for callers with the same scopes. */
  get key(): string {
    return this.readsAll ? "" : JSON.stringify(this.#pass.caller.scopes);
  }

  /** Throws UNAUTHENTICATED if the caller was revoked or has expired. */
  check(): void {
    this.#pass.demand("caller");
  }

  /** Throws if the caller may read nothing at all. */
  partsIn(prefix: string): readonly ContextPart[] {
    return readableParts(this.#pass, { id: prefix, isPrefix: true });
  }

  rangesIn(prefix: string): IdRange[] {
    return this.partsIn(prefix).map(rangeOf);
  }

  mayRead(contextId: string): boolean {
    return covers(this.#pass.caller.scopes, onContext("read", contextId));
  }

  mayReadWhole(row: Row): boolean {
    if (this.readsAll) return true;
    return row.members.every((id) => this.mayRead(id)) && row.probed.every((id) => this.mayRead(id));
  }

  withReadableRelatives<Found extends Row>(row: Found): Found {
    if (this.readsAll) return row;
    // Traced halves belong together only through the stored one.
    const twins = this.mayRead(chatIdOf(row)) ? row.twins.filter((id) => this.mayRead(id)) : [];
    const doubtful = row.doubtful.filter((id) => this.mayRead(id));
    const overlaps = row.overlaps?.filter(({ id, contexts }) =>
      [id, ...contexts].every((each) => this.mayRead(each)),
    );
    const isSame =
      twins.length === row.twins.length &&
      doubtful.length === row.doubtful.length &&
      overlaps?.length === row.overlaps?.length;
    const mayReadStandIn = row.standIn === undefined || this.mayReadWhole(row.standIn);
    return isSame && mayReadStandIn
      ? row
      : { ...copyOf(row), twins, doubtful, overlaps: overlaps?.length ? overlaps : undefined };
  }
}
