/**
 * Erases the conversations that have had no message for the age of their rule. The catalog only proposes them: the plan and the
 * entries decide. Each is recorded directly after its check, and the eraser carries out the records of many together.
 *
 * @module
 */

import type { Pass } from "../../record/access/pass.ts";
import type { ListedRow } from "../../readers/rows/row.ts";
import { asError, LedgerError } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import type { Log } from "../../core/log.ts";
import { halvesContextId } from "../../core/own-contexts.ts";
import type { Clock } from "../../core/ports.ts";
import { prefixOf, retentionOf, type RetentionRule, type RetentionRules } from "../../core/retention.ts";
import { dayMs } from "../../core/time-text.ts";
import { tracePrefixOf } from "../../core/trace-contexts.ts";
import type { ListCheck } from "../../record/erasure/complete-lists.ts";
import type { Erasures } from "../../record/erasure/erasures.ts";
import type { OnDelayed } from "../../record/erasure/retention.ts";
import { type Chat, chatOfId } from "../erasure/chats.ts";
import { noteChats, releaseNotes } from "../erasure/halves/keep-links.ts";
import { isTraced } from "../erasure/halves/note.ts";
import type { Part } from "../erasure/parts.ts";
import type { Erasure } from "../erasure/request.ts";
import type { ServerPortParts } from "../erasure/server-port.ts";
import { contextActivity, partActivity } from "./activity.ts";
import { requireAllContexts } from "./all-contexts.ts";
import { BatchPort } from "./batch-port.ts";
import { candidates } from "./candidates.ts";
import { ExpiryRecords } from "./expiry-records.ts";
import { expiryMs, longestRule } from "./longest-rule.ts";
import type { ReachWarnings } from "./reach-warnings.ts";

export interface ConversationRetentionParts extends Pick<Erasures, "leads"> {
  readonly rules: RetentionRules;
  readonly readers: ServerPortParts;
  /** May read everything. */
  readonly pass: Pass;
  readonly erasures: Pick<Erasures, "erase" | "record">;
  /** Carries out the records in this server's store. Never rejects. */
  readonly finishPending: (signal: AbortSignal) => Promise<void>;
  readonly areListsTrusted: ListCheck;
  readonly clock: Pick<Clock, "nowNs">;
  readonly log: Log;
  readonly reach?: Pick<ReachWarnings, "check">;
}

export interface RoundOptions {
  readonly nowNs: bigint;
  readonly signal: AbortSignal;
  readonly onDelayed: OnDelayed;
  /** Awaited after each step of work. */
  readonly giveWay: () => Promise<void>;
}

interface Round extends RoundOptions {
  readonly nowMs: number;
  erased: number;
  failuresInRow: number;
}

type Candidate = Pick<ListedRow, "id" | "twins" | "gap">;

/** The erasure of the candidates that share their look-ups, and the wipe of their notes. */
interface Batch extends Erasure {
  readonly erased: Chat[];
}

const partsPerStep = 64;
/** So many failures in a row are those of the server, and end the round of a rule. */
const failuresInRowMax = 32;
const postponedMax = 50_000;

export class ConversationRetention {
  readonly #parts: ConversationRetentionParts;
  /** The time before which a candidate is not planned again, by its id. */
  readonly #postponed = new Map<string, number>();

  constructor(parts: ConversationRetentionParts) {
    this.#parts = parts;
  }

  /** A conversation or a rule that fails does not hold up the others. */
  async round(options: RoundOptions): Promise<void> {
    const { rules, log } = this.#parts;
    const nowMs = Number(options.nowNs / 1_000_000n);
    const round: Round = { ...options, nowMs, erased: 0, failuresInRow: 0 };
    for (const [id, untilMs] of this.#postponed) if (untilMs <= nowMs) this.#postponed.delete(id);
    // Plans must not find entries whose erasure a crash has interrupted.
    await this.#parts.finishPending(round.signal);
    const failures: unknown[] = [];
    for (const rule of rules.conversations)
      if (rule.ageMs < nowMs) await this.#apply(round, rule).catch((error: unknown) => failures.push(error));
    if (round.erased > 0) log.info("retention has erased conversations", { conversations: round.erased });
    if (failures.length > 0) throw failures[0];
  }

  async #apply(round: Round, rule: RetentionRule): Promise<void> {
    const { rules, readers, pass, clock } = this.#parts;
    using slot = readers.scans.open(pass.caller, round.signal);
    const rows = candidates({
      call: { ...slot.reading, ledger: pass.ledger },
      catalog: readers.catalog?.of(pass),
      prefix: prefixOf(rule),
      isWanted: (id) => retentionOf(rules.conversations, id) === rule && !this.#postponed.has(id),
      idleSinceMs: round.nowMs - rule.ageMs,
      clock,
      onFuture: (id) => round.onDelayed(id, "entries are dated in the future"),
      giveWay: round.giveWay,
    });
    const due: Candidate[] = [];
    for await (const row of rows) {
      if (this.#mayBeDue(round, row)) due.push({ id: row.id, twins: row.twins, gap: row.gap });
      if (due.length === limits.filterValuesMax) await this.#examineBatch(round, due.splice(0));
    }
    await this.#examineBatch(round, due);
  }

  async #examineBatch(round: Round, due: readonly Candidate[]): Promise<void> {
    const { readers, pass } = this.#parts;
    const ids = due.map(({ id }) => id);
    const port = new BatchPort(readers, pass, round.signal, ids);
    const batch: Batch = { port, request: {}, notices: new Set(), erased: [] };
    try {
      await this.#examineEach(round, batch, due);
    } finally {
      round.erased += batch.erased.length;
      await this.#releaseNotes(round, batch);
    }
  }

  async #releaseNotes(round: Round, batch: Batch): Promise<void> {
    const { port, erased } = batch;
    // The note of another chat goes only once the records of all that it names are carried out.
    if (erased.some(({ otherNotes }) => otherNotes.length > 0)) await this.#parts.finishPending(round.signal);
    port.gaps.clear();
    await releaseNotes(batch, erased, []);
    for (const gap of port.gaps) round.onDelayed(halvesContextId, gap);
  }

  async #examineEach(round: Round, batch: Batch, due: readonly Candidate[]): Promise<void> {
    for (const candidate of due) {
      await requireAllContexts(this.#parts, candidate.id, round.signal);
      batch.port.gaps.clear();
      try {
        await this.#examine(round, batch, candidate);
        round.failuresInRow = 0;
      } catch (error) {
        round.signal.throwIfAborted();
        round.onDelayed(candidate.id, asError(error).message);
        if (error instanceof LedgerError && error.code === "UNAVAILABLE") round.failuresInRow += 1;
        if (round.failuresInRow >= failuresInRowMax) throw error;
      }
      await round.giveWay();
    }
  }

  /** Decides from the row alone, so that conversations which are kept cost little in each round. */
  #mayBeDue({ nowMs, nowNs }: Round, row: ListedRow): boolean {
    const { hasTalk, summary } = row.line;
    // A trace without messages, such as that of a health check, is no conversation.
    if (tracePrefixOf(row.id) !== undefined && !hasTalk) return false;
    const rule = longestRule(this.#parts.rules, [row, ...row.twins.map((id) => ({ id, members: [] }))]);
    // The messages' own times keep a chat that was stored while the server's clock was behind.
    const saidAtNs = summary.endedAtNs > nowNs ? 0n : summary.endedAtNs;
    return rule !== undefined && expiryMs(saidAtNs, rule) <= nowMs;
  }

  async #examine(round: Round, batch: Batch, { id, twins, gap }: Candidate): Promise<void> {
    const { leads, pass } = this.#parts;
    const [firstHalf = id] = [id, ...twins].toSorted();
    if (!(await leads(firstHalf)) || (await contextActivity(pass.ledger, id)).isErased) return;
    // No size keeps a plan from finding all members.
    if (gap !== undefined && gap.cause !== "too-large") round.onDelayed(id, gap.text);
    else await this.#eraseIfIdle(round, batch, id);
  }

  async #eraseIfIdle(round: Round, batch: Batch, id: string): Promise<void> {
    const { rules, pass, erasures } = this.#parts;
    const { port } = batch;
    const chat = await chatOfId({ ...batch, request: { conversationId: id } }, id);
    const { plans } = chat;
    if (port.gaps.size > 0) return round.onDelayed(id, [...port.gaps].join("; "));
    const halves = plans.map((plan) => ({ id: plan.id, members: plan.parts.map((part) => part.contextId) }));
    const rule = longestRule(rules, halves);
    if (rule === undefined) return this.#postpone(round, id, Infinity);
    this.#parts.reach?.check(
      id,
      plans.filter((plan) => !isTraced(plan)).map((plan) => plan.id),
    );
    const idleParts: Part[] = [];
    for (const part of plans.flatMap(({ parts }) => parts)) {
      const { size, lastAtNs, isErased } = await partActivity(pass.ledger, part);
      if (part.role !== "feedback" && expiryMs(lastAtNs, rule) > round.nowMs)
        return this.#postpone(round, id, expiryMs(lastAtNs, rule));
      if (!isErased) idleParts.push({ ...part, size: part.size ?? size });
      if (idleParts.length % partsPerStep === 0) await round.giveWay();
    }
    const reason = `conversation idle for ${rule.age}`;
    // A note leads to a half that is left after a crash, or that is in doubt and stays.
    const added = plans.length + chat.stays.length > 1 ? await noteChats(batch, [chat]) : [];
    if (await new ExpiryRecords({ port, erasures, reason }, idleParts).append())
      batch.erased.push({ ...chat, notes: [...chat.notes, ...added] });
  }

  /** The part that keeps a chat may be erased meanwhile, so the wait is bounded. */
  #postpone({ nowMs }: Round, id: string, untilMs: number): void {
    if (this.#postponed.size < postponedMax) this.#postponed.set(id, Math.min(untilMs, nowMs + dayMs));
  }
}
