/**
 * Gives the entries of a copy their causes. A link holds the hash of its cause, and the copy of a cause has a new one.
 *
 * @module
 */

import { storedFields } from "../../../client/entry.ts";
import { type Cause, causesText, referenceText } from "../../../core/causes.ts";
import { causesMetadataName, contentHash, type Entry, sortMetadata } from "../../../core/entry.ts";
import { quote } from "../../../core/errors.ts";
import { hashBytes, type Hasher } from "../../../core/hasher.ts";
import type { Session } from "../../session.ts";
import { appendRemedy, type ContextCopy, refusal } from "./context-copy.ts";
import type { CopyTable, SourceCause } from "./copy-table.ts";
import { isCopy, nsPerMs } from "./dumped-entry.ts";

/** No entry has it. */
const unknownHash = new Uint8Array(hashBytes);

export class CauseLinker {
  /** The first cause that neither the dumps nor the ledger have. */
  firstMissing: string | undefined;
  readonly #session: Session;
  readonly #table: CopyTable;
  readonly #prefix: string;

  constructor(session: Session, table: CopyTable, prefix: string) {
    this.#session = session;
    this.#table = table;
    this.#prefix = prefix;
  }

  /** Call it when the gaps are filled. Throws if a cause would name another entry. */
  async link(copies: readonly ContextCopy[], hasher: Hasher): Promise<void> {
    const targets = new Map(copies.map(({ sourceId, contextId }) => [sourceId, contextId]));
    const storedThrough = new Map(copies.map((copy) => [copy.contextId, copy.storedThrough]));
    for (const { contextId, sequence, causes } of this.#table.effects()) {
      const effect = this.#table.entry(contextId, sequence);
      if (effect === undefined || sequence <= (storedThrough.get(contextId) ?? 0)) continue;
      const links: Cause[] = [];
      for (const cause of causes) {
        const target = targets.get(cause.contextId);
        const row = target === undefined ? undefined : this.#table.row(target, cause.sequence);
        links.push(
          target === undefined || row === undefined
            ? await this.#outside(cause, contextId, effect)
            : { contextId: target, sequence: cause.sequence, contentHash: row.contentHash },
        );
      }
      const metadata = sortMetadata([...effect.metadata, [causesMetadataName, causesText(links)]]);
      const linked = { ...effect, metadata };
      this.#table.put(contextId, linked, contentHash(contextId, linked, hasher));
    }
  }

  /** The context of such a cause was not dumped, or erased whole. An earlier import may have brought it. */
  async #outside(cause: SourceCause, effectContextId: string, effect: Entry): Promise<Cause> {
    const { client, signal } = this.#session;
    const place = { contextId: this.#prefix + cause.contextId, sequence: cause.sequence };
    const range = { after: BigInt(place.sequence - 1), limit: 1, signal };
    const [found] = await Array.fromAsync(client.get(place.contextId, range));
    if (found === undefined) {
      this.firstMissing ??= referenceText(place);
      return {
        ...place,
        contentHash: cause.hash === undefined ? unknownHash : Uint8Array.fromHex(cause.hash),
      };
    }
    const stored = storedFields(found);
    const isEarlier = stored.appendedAtNs / nsPerMs <= effect.appendedAtNs / nsPerMs;
    const isIt = found.contentHash.toHex() === cause.hash || (isEarlier && isCopy(stored));
    if (isIt || stored.erased !== undefined) return { ...place, contentHash: found.contentHash };
    throw refusal(
      effectContextId,
      `has the cause ${quote(referenceText(place))}, which the dump lacks, and which may be another entry here`,
      `dump both contexts, or import under a --prefix of its own; or, ${appendRemedy}`,
    );
  }
}
