import { readFailure } from "../../../client/failure.ts";
import type { LedgerClient } from "../../../client/ledger-client.ts";
import { quote } from "../../../core/errors.ts";
import { decodeUtf8, encodeUtf8 } from "../../../core/utf8.ts";
import { notify } from "../../notices.ts";
import { isCallError, type Session } from "../../session.ts";
import type { ImportedEntry, NewEntry } from "../entry-maker.ts";
import { redact } from "../../../core/secrets/redact.ts";
import { storedFormsOf } from "./comparison.ts";

interface Prepared {
  readonly original: ImportedEntry;
  readonly sent: NewEntry;
  readonly secretCount: number;
}

/** Appends the entries of an import, and leaves out the secrets of those that come from coding agents. */
export class RedactingAppender {
  readonly #client: Pick<LedgerClient, "putBatch">;
  readonly #keepsSecrets: boolean;
  #replaced = 0;
  /** The first context with a line that was left out because another entry has its place. */
  #uncomparedIn: string | undefined;

  constructor(client: Pick<LedgerClient, "putBatch">, keepsSecrets: boolean) {
    this.#client = client;
    this.#keepsSecrets = keepsSecrets;
  }

  /** Returns how many entries were new. */
  async append(contextId: string, entries: readonly ImportedEntry[], signal: AbortSignal): Promise<number> {
    const batch = entries.map((entry) => this.prepare(entry));
    for (;;) {
      try {
        const values = batch.map(({ sent }) => sent);
        const receipts = await this.#client.putBatch(contextId, values, { signal });
        const added = batch.filter((_, at) => receipts[at]?.duplicate === false);
        for (const { secretCount } of added) this.#replaced += secretCount;
        return added.length;
      } catch (error) {
        const reusedKey = reusedKeyOf(error);
        const refused = batch.find(({ sent }) => sent.idempotencyKey === reusedKey);
        if (refused === undefined || !hasOtherForms(refused.original)) throw error;
        batch.splice(batch.indexOf(refused), 1);
        this.#uncomparedIn ??= contextId;
      }
    }
  }

  /** Adds the secrets of entries that were stored in another way. */
  countReplaced(count: number): void {
    this.#replaced += count;
  }

  /** Says how many secrets the new entries have lost, and whether lines could not be compared. */
  async printNotices(session: Session): Promise<void> {
    if (this.#uncomparedIn !== undefined)
      await notify(
        session,
        "uncompared",
        `lines with secrets are taken for the stored entries in their places, as in ${quote(this.#uncomparedIn)}; ` +
          "if this is another file, give it its own --source NAME",
      );
    const replaced = this.#replaced;
    if (replaced === 0) return;
    const what = replaced === 1 ? "1 secret with a mark" : `${replaced} secrets with marks`;
    await notify(session, "secrets", `replaced ${what}; --keep-secrets turns this off`, { replaced });
  }

  /** Returns an entry as it is to be stored. */
  prepare(original: ImportedEntry): Prepared {
    const { key, payload, metadata, idempotencyKey, isOfAgent } = original;
    const sent = { key, payload, metadata, idempotencyKey };
    if (this.#keepsSecrets || !isOfAgent) return { original, sent, secretCount: 0 };
    const { json, secrets } = redact(decodeUtf8(payload));
    if (secrets.length > 0) sent.payload = encodeUtf8(json);
    return { original, sent, secretCount: secrets.length };
  }
}

/** The parts of a large value have numbers after its key. */
function reusedKeyOf(error: unknown): string | undefined {
  const failure = isCallError(error) ? readFailure(error) : undefined;
  return failure?.reason === "IDEMPOTENCY_KEY_REUSED" ? failure.value?.replace(/#\d+$/, "") : undefined;
}

/**
 * Some lines are known only by their place, as for a token that may not read. Other bytes in the place of a line with secrets are
 * taken for another form of it. To make sure, the secrets would have to be sent.
 */
function hasOtherForms({ isOfAgent = false, payload }: ImportedEntry): boolean {
  return isOfAgent && storedFormsOf(decodeUtf8(payload)).length > 1;
}
