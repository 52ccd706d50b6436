/**
 * The port on which an export makes the plan of an erasure. It cannot erase.
 *
 * @module
 */

import type { Pass } from "../../access/pass.ts";
import type { Scope } from "../../access/scopes.ts";
import { noPrices } from "../../prices/pricer.ts";
import { ServerErasurePort, type ServerPortParts } from "../erasure/server-port.ts";
import { type ConversationCall, ScanReader } from "../scan-reader.ts";

export class ExportPort extends ServerErasurePort {
  readonly #call: ConversationCall;

  constructor(parts: ServerPortParts, pass: Pass, signal: AbortSignal) {
    super(
      { ...parts, eraseEntries: () => Promise.reject(new Error("an export erases nothing")) },
      pass,
      signal,
    );
    this.#call = {
      pool: parts.scans,
      ledger: pass.ledger,
      index: parts.searcher.indexOf(pass),
      catalog: parts.catalog?.of(pass),
      prices: noPrices,
      holder: pass.caller,
      signal,
    };
  }

  /** The plan leaves out what the caller may not erase. A copy needs only that the caller may read it. */
  override may(scope: Scope): boolean {
    return super.may(scope.verb === "erase" ? { ...scope, verb: "read" } : scope);
  }

  openReader(): ScanReader {
    return new ScanReader(this.#call);
  }
}
