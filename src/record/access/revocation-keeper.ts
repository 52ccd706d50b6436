import type { Log } from "../../core/log.ts";
import type { Clock } from "../../core/ports.ts";
import type { LedgerApi } from "../ledger/ledger-api.ts";
import { singleFlight } from "../../system/tasks/serial.ts";
import { appendRecord, revokedRecord, serverAuthor } from "./records.ts";
import type { Token } from "./token.ts";

export interface KeeperParts {
  /** Unguarded. */
  readonly ledger: Pick<LedgerApi, "append">;
  readonly clock: Pick<Clock, "after">;
  readonly log: Pick<Log, "warn">;
  readonly draining: AbortSignal;
  readonly register: () => { readonly tokens: ReadonlyMap<string, Token>; refresh(): Promise<void> };
}

const restMs = 250;

/** Appends the revocations again that this server knows and that its database has lost, as in a failover to a standby that lagged. */
export class RevocationKeeper {
  readonly #parts: KeeperParts;
  /** Tokens with a revocation that the register has not read in the present history. */
  readonly #watched = new Set<Token>();
  #isRunning = false;

  constructor(parts: KeeperParts) {
    this.#parts = parts;
  }

  /** Keeps trying until the register has read the revocations of the token. */
  watch(token: Token): void {
    if (token.unrecorded.length === 0) return;
    this.#watched.add(token);
    if (!this.#isRunning) this.#run().catch(reportError);
  }

  /** Resolves when the ledger has the revocations of all tokens that were watched before the call. Rejects with LedgerError. */
  readonly restore: () => Promise<void> = singleFlight(async () => {
    const { ledger, log, register } = this.#parts;
    const tokens = [...this.#watched];
    if (tokens.length === 0) return;
    await register().refresh();
    const lost = tokens.flatMap((token) => {
      const unrecorded = register().tokens.get(token.id) === token ? token.unrecorded : [];
      if (unrecorded.length === 0) this.#watched.delete(token);
      return unrecorded;
    });
    await Promise.all(
      lost.map(async (revoked) => {
        await appendRecord(ledger, "revoked", revokedRecord(revoked), serverAuthor);
        log.warn("a revocation that the database had lost is recorded again", { token: revoked.id });
      }),
    );
  });

  async #run(): Promise<void> {
    const { clock, draining } = this.#parts;
    this.#isRunning = true;
    // The register hands over all tokens of one read in the same turn.
    await Promise.resolve();
    while (this.#watched.size > 0 && !draining.aborted) {
      // `/readyz` tells why the database fails.
      await this.restore().catch(() => {});
      if (this.#watched.size > 0) await new Promise<void>((resolve) => clock.after(restMs, resolve));
    }
    this.#isRunning = false;
  }
}
