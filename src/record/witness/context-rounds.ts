/**
 * Has the contexts of `--witness-contexts` cosigned, round by round. The log of logs has a leaf for each context that has grown, so a
 * position in it is all that a round needs to keep. A sweep lists the contexts that are older than that position, or that were missed.
 *
 * @module
 */

import { LedgerError, systemErrorText } from "../../core/errors.ts";
import type { Hasher } from "../../core/hasher.ts";
import { coversContext } from "../../core/index-patterns.ts";
import { limits } from "../../core/limits.ts";
import type { Log, Notices } from "../../core/log.ts";
import type { LedgerApi } from "../ledger/ledger-api.ts";
import type { Integrity } from "../proofs/integrity.ts";
import { recordsOfBundle } from "../../core/tlog/entry-bundle.ts";
import { formatPolicy } from "../../core/tlog/policy.ts";
import { parseHeadRecord } from "../../core/tlog/records.ts";
import { tileWidth } from "../../core/tlog/tile-path.ts";
import { noWitnessPolicy } from "../proofs/two-step-proofs.ts";
import { type ContextCosigning, faultsIn } from "./context-cosigning.ts";
import type { Cosigning } from "./cosigning.ts";
import type { WitnessFiles } from "./files.ts";
import { contextRoundLines } from "./metrics.ts";
import { parseProgress, type Progress, sweepStart } from "./round-progress.ts";
import { inLanes } from "../../system/in-lanes.ts";

export interface ContextRoundsParts {
  /** Of this node alone. */
  readonly local: () => Pick<LedgerApi, "list"> & {
    readonly integrity: Pick<Integrity, "checkpoint" | "entryBundle">;
  };
  readonly contexts: Pick<ContextCosigning, "cosign" | "cosignedSize">;
  readonly cosigning: Pick<Cosigning, "policy">;
  /** Sorted, and none includes another. */
  readonly patterns: readonly string[];
  readonly files: Pick<WitnessFiles, "read" | "write" | "pathOf">;
  readonly hasher: Hasher;
  readonly log: Pick<Log, "debug">;
  readonly notices: Notices;
}

/** Contexts that may need cosigning, and the progress once they have it. */
interface Page {
  readonly contextIds: readonly string[];
  readonly next: Partial<Progress>;
}

const file = "cosigned-contexts";
const notice = "witness-contexts";
const node = { kind: "node" } as const;
const contextsAtOnce = 8;
/** Of the log of logs, and again of a sweep, in one round. */
const pagesMax = 1024;
/** Sweeps for contexts that stay refused become rarer, up to this many rounds apart. */
const sweepGapMax = 64;

export class ContextRounds {
  readonly #parts: ContextRoundsParts;
  #progress: Progress = { scope: "", position: 0, sweep: null, missed: null };
  #saved: string | undefined;
  /** The miss for which the present sweep was begun. */
  #retried: string | null = null;
  #sweepGap = 1;
  #roundsToSweep = 0;
  #cosigned = 0;
  #leavesBehind = 0;

  constructor(parts: ContextRoundsParts) {
    this.#parts = parts;
  }

  /** Reads the progress of an earlier process. A file that is damaged costs a sweep. */
  async start(): Promise<void> {
    this.#saved = await this.#parts.files.read(file).catch(() => undefined);
    this.#progress = parseProgress(this.#saved) ?? this.#progress;
  }

  async round(signal: AbortSignal): Promise<void> {
    const stopped = await this.#work(signal).catch((error: unknown) => {
      if (error instanceof LedgerError) return error.message;
      throw error;
    });
    const troubles = [stopped ?? this.#progress.missed ?? this.#retried, await this.#save()];
    const detail = troubles.filter((trouble) => trouble !== null).join("; ");
    if (signal.aborted) return;
    if (detail === "") this.#parts.notices.clear(notice);
    else this.#parts.notices.raise(notice, { ok: true, detail });
  }

  metrics(): string {
    return contextRoundLines(this.#cosigned, this.#leavesBehind);
  }

  /** Returns why the round has ended early; null if it has not. */
  async #work(signal: AbortSignal): Promise<string | null> {
    const { local, cosigning, patterns, hasher } = this.#parts;
    if (cosigning.policy.quorum === "none") throw noWitnessPolicy();
    const { origin, size } = await local().integrity.checkpoint(node);
    const scope = JSON.stringify([origin, patterns, formatPolicy({ ...cosigning.policy, logs: [] }, hasher)]);
    if (this.#progress.scope !== scope || this.#progress.position > size)
      this.#progress = { scope, position: size, sweep: sweepStart, missed: null };
    this.#retryMissed();
    try {
      const stopped =
        (await this.#cosignPages(() => this.#grownPage(size), signal)) ??
        (await this.#cosignPages(() => this.#sweptPage(), signal));
      if (this.#progress.sweep === null) this.#retried = null;
      return stopped;
    } finally {
      this.#leavesBehind = size - this.#progress.position;
    }
  }

  #retryMissed(): void {
    const { sweep, missed } = this.#progress;
    if (sweep !== null) return;
    if (missed === null) [this.#sweepGap, this.#roundsToSweep] = [1, 0];
    else if (--this.#roundsToSweep <= 0) {
      this.#sweepGap = Math.min(2 * this.#sweepGap, sweepGapMax);
      this.#roundsToSweep = this.#sweepGap;
      this.#retried = missed;
      this.#progress = { ...this.#progress, sweep: sweepStart, missed: null };
    }
  }

  async #cosignPages(nextPage: () => Promise<Page | undefined>, signal: AbortSignal): Promise<string | null> {
    let room: number = limits.contextsPerRoundMax;
    for (let pages = 0; pages < pagesMax && room > 0; pages++) {
      const page = await nextPage();
      if (page === undefined) break;
      const waiting = page.contextIds.slice(0, room);
      room -= page.contextIds.length;
      const stopped = await this.#cosignAll(waiting, signal);
      if (stopped !== null) return stopped;
      // A page that was cut short is read again, and its cosigned contexts are skipped then.
      if (room >= 0) this.#progress = { ...this.#progress, ...page.next };
    }
    return null;
  }

  async #grownPage(logSize: number): Promise<Page | undefined> {
    const { local, contexts, patterns } = this.#parts;
    const { position } = this.#progress;
    if (position === logSize) return undefined;
    const index = Math.floor(position / tileWidth);
    const width = Math.min(tileWidth, logSize - index * tileWidth);
    const { bytes } = await local().integrity.entryBundle(node, { index, width });
    const grown = recordsOfBundle(bytes)
      .slice(position % tileWidth)
      .map((record) => parseHeadRecord(record))
      .filter(({ contextId, generation, size }) => {
        const cosigned = contexts.cosignedSize(contextId);
        return (
          coversContext(patterns, contextId) &&
          !(cosigned?.generation === generation && cosigned.size >= size)
        );
      });
    const contextIds = [...new Set(grown.map(({ contextId }) => contextId))];
    return { contextIds, next: { position: index * tileWidth + width } };
  }

  async #sweptPage(): Promise<Page | undefined> {
    const { local, contexts, patterns } = this.#parts;
    const { sweep } = this.#progress;
    if (sweep === null) return undefined;
    const pattern = patterns[sweep.pattern] ?? "";
    const isPrefix = pattern.endsWith("*");
    const range = isPrefix
      ? { prefix: pattern.slice(0, -1), limit: tileWidth }
      : { prefix: pattern, limit: 1 };
    const listed = await local().list({ ...range, startAfter: sweep.after, withErased: true });
    const contextIds = listed.contexts
      .filter(
        ({ contextId, head }) =>
          coversContext(patterns, contextId) && contexts.cosignedSize(contextId)?.size !== head.latest,
      )
      .map(({ contextId }) => contextId);
    const after = isPrefix && listed.more ? listed.contexts.at(-1)?.contextId : undefined;
    if (after !== undefined) return { contextIds, next: { sweep: { ...sweep, after } } };
    const isLast = sweep.pattern + 1 >= patterns.length;
    return { contextIds, next: { sweep: isLast ? null : { pattern: sweep.pattern + 1, after: "" } } };
  }

  /** Ends early, and says why, if witnesses are away. A context that is refused holds up no other. */
  async #cosignAll(contextIds: readonly string[], signal: AbortSignal): Promise<string | null> {
    let stopped: string | null = null;
    await inLanes(contextIds, contextsAtOnce, async (contextId) => {
      if (stopped !== null || signal.aborted) return;
      const away = await this.#cosign(contextId, signal);
      stopped ??= away;
    });
    return signal.aborted ? "the server stops" : stopped;
  }

  async #cosign(contextId: string, signal: AbortSignal): Promise<string | null> {
    // Notices go into the log, which has context ids only at level debug.
    const miss = (why: string): void => {
      this.#parts.log.debug("a context is not cosigned", { contextId, why });
      const missed = `a context is not cosigned, which --log-level debug names: ${why}`;
      this.#progress = { ...this.#progress, missed };
    };
    try {
      const outcome = await this.#parts.contexts.cosign(contextId, signal);
      if (outcome.kind === "cosigned") this.#cosigned += 1;
      else if (outcome.kind === "away") return `no context is cosigned: ${faultsIn(outcome.answers)}`;
      else if (outcome.kind !== "overtaken") miss(faultsIn(outcome.answers));
    } catch (error) {
      if (!(error instanceof LedgerError)) throw error;
      // A node of a cluster may have given its copy away.
      if (error.code !== "NOT_FOUND") miss(error.facts.reason);
    }
    return null;
  }

  /** Returns the failure, or null. */
  async #save(): Promise<string | null> {
    const { files } = this.#parts;
    const text = JSON.stringify(this.#progress);
    try {
      if (text !== this.#saved) await files.write(file, text);
      this.#saved = text;
      return null;
    } catch (error) {
      return `${files.pathOf(file)} cannot be written: ${systemErrorText(error)}`;
    }
  }
}
