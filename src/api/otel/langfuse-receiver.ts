/**
 * Answers the score calls of Langfuse's SDKs. A score alone decides where it goes, so it may arrive before its spans.
 *
 * @module
 */

import type { Pass } from "../../record/access/pass.ts";
import { onContext } from "../../record/access/scopes.ts";
import { parseJson } from "../../readers/formats/values.ts";
import { isRequested } from "../../core/erasure.ts";
import { LedgerError } from "../../core/errors.ts";
import { asObject, firstText, isJsonObject } from "../../core/json-values.ts";
import { limits } from "../../core/limits.ts";
import { refused } from "../../core/reasons.ts";
import { utf8Length } from "../../core/utf8.ts";
import type { LateRecordParts } from "../../record/erasure/late-record-parts.ts";
import { countHeaders } from "./import-headers.ts";
import { segmentOf } from "./layout.ts";
import { servicesUnder } from "../../readers/trace-services.ts";
import { nextTurn } from "../../system/tasks/next-turn.ts";
import type { LossLog } from "../rpc/loss-log.ts";
import { inLanes } from "../../system/in-lanes.ts";
import {
  feedbackContextOf,
  isFeedbackContext,
  sessionFeedbackContext,
} from "../../readers/feedback/contexts.ts";
import { type LangfuseScore, langfuseScoreOf } from "../../readers/feedback/langfuse-score.ts";
import { MarkerFollower } from "../../answers/erasure/late/marker-follower.ts";
import type { RecentMarkers } from "../../answers/erasure/late/recent-markers.ts";
import { FeedbackWriter, type SubjectErasure } from "../../answers/feedback/writer.ts";

export interface ScoreCall {
  readonly pass: Pass;
  readonly unguarded: LateRecordParts;
  /** That of the sender's traces. */
  readonly prefix: string;
  readonly signal: AbortSignal;
  readonly losses: LossLog;
}

/** `import` gives its events a key, so that a second run adds nothing. An SDK gives none. */
interface SentScore extends LangfuseScore {
  readonly idempotencyKey?: string | undefined;
}

const lanes = 16;
const traceEvent = /^(?!score-).+-(?:create|update)$/;

/** `POST /api/public/scores` has one score or a list. Rejects with LedgerError. */
export async function answerScores(call: ScoreCall, body: Uint8Array): Promise<Response> {
  const json = jsonOf(body);
  const store = new ScoreStore(call);
  if (!Array.isArray(json)) {
    const score = langfuseScoreOf(json);
    await store.add(score);
    return Response.json({ id: score.record.scoreId });
  }
  const errors = Array.from((await store.addAll(json, langfuseScoreOf)).values(), (message) => ({ message }));
  if (errors.length === 0) return Response.json({ message: "Accepted" }, { status: 202 });
  return Response.json(
    { accepted: json.length - errors.length, rejected: errors.length, errors },
    { status: 207 },
  );
}

/** `POST /api/public/ingestion` has a batch of events, of which only scores are taken. Rejects with LedgerError. */
export async function answerIngestion(call: ScoreCall, body: Uint8Array): Promise<Response> {
  const { batch } = asObject(jsonOf(body));
  if (!Array.isArray(batch)) throw malformed("the body has no list named batch");
  if (batch.some((event) => traceEvent.test(firstText(asObject(event)["type"]) ?? "")))
    call.losses.lost("LANGFUSE_INGESTION", performance.now());
  const store = new ScoreStore(call);
  const refusals = await store.addAll(batch, scoreOfEvent);
  const results = batch.map((event, at) => {
    const message = refusals.get(at);
    return { id: firstText(asObject(event)["id"]) ?? "", status: message === undefined ? 201 : 400, message };
  });
  const { 201: successes = [], 400: errors = [] } = Object.groupBy(results, ({ status }) => status);
  const headers = { [countHeaders.added]: String(store.added) };
  return Response.json({ successes, errors }, { status: 207, headers });
}

class ScoreStore {
  added = 0;
  readonly #call: ScoreCall;
  readonly #writer: FeedbackWriter;
  #services: Promise<Set<string>> | undefined;

  constructor(call: ScoreCall) {
    this.#call = call;
    this.#writer = new FeedbackWriter(call.pass, call.unguarded, call.signal);
  }

  /** Returns the refusals by position. Any other failure rejects the call, and the scores of its retry replace those stored. */
  async addAll(
    items: readonly unknown[],
    scoreOf: (item: unknown) => SentScore,
  ): Promise<Map<number, string>> {
    requireAtMost(items.length, limits.scoreBatchMax, "scores");
    const refusals = new Map<number, string>();
    const scores: (SentScore & { readonly at: number })[] = [];
    for (const [at, item] of items.entries())
      try {
        scores.push({ ...scoreOf(item), at });
      } catch (error) {
        refusals.set(at, refusalText(error));
      }
    const bySubject = Map.groupBy(scores, ({ subject }) => JSON.stringify(subject));
    await inLanes([...bySubject.values()], lanes, async (own) => {
      for (const score of own)
        await this.add(score).catch((error: unknown) => refusals.set(score.at, refusalText(error)));
    });
    return refusals;
  }

  /** A score of a trace or session that is erased or kept out is dropped without a word, as a late span is. So is one whose key is stored. */
  async add({ subject, record, idempotencyKey = "" }: SentScore): Promise<void> {
    const { pass, prefix, signal } = this.#call;
    await nextTurn();
    signal.throwIfAborted();
    const isOfTrace = "traceId" in subject;
    const name = isOfTrace ? `${prefix}traces/${subject.traceId}` : (segmentOf(subject.sessionId) ?? "");
    const contextId = isOfTrace ? feedbackContextOf(name) : sessionFeedbackContext(prefix, name);
    pass.demand(onContext("append", contextId));
    try {
      await this.#writer.write({
        contextId,
        record,
        idempotencyKey,
        findErasure: () => (isOfTrace ? this.#erasureOfTrace(name) : this.#erasureOfSession(name, contextId)),
        onAdded: () => (this.added += 1),
      });
    } catch (error) {
      if (!(error instanceof LedgerError && error.facts.reason === "IDEMPOTENCY_KEY_REUSED")) throw error;
    }
  }

  /** After the erasure of a part, nothing tells if a score is about that part. */
  async #erasureOfTrace(contextId: string): Promise<SubjectErasure | undefined> {
    const { records } = await this.#writer.erasuresOf(contextId);
    const record = records.find((each) => each.isWhole || isRequested(each));
    const mark = record === undefined ? (await this.#markers()).trace(contextId) : undefined;
    return mark !== undefined && mark.gone.length > 0 ? { ...mark, isWhole: false } : record;
  }

  /** A session that has got new traces takes scores again. */
  async #erasureOfSession(segment: string, feedback: string): Promise<SubjectErasure | undefined> {
    this.#services ??= servicesUnder(this.#call.unguarded.ledger, this.#call.prefix);
    let erasure: SubjectErasure | undefined;
    for (const service of await this.#services) {
      const contextId = `${service}/${segment}`;
      if (isFeedbackContext(contextId) || utf8Length(contextId) > limits.contextIdBytesMax) continue;
      const { size, records } = await this.#writer.erasuresOf(contextId);
      if (size === 0) continue;
      erasure = records.find(({ isWhole, sequence }) => isWhole && sequence === size);
      if (erasure === undefined) return undefined;
    }
    const mark = erasure === undefined ? (await this.#markers()).trace(feedback) : undefined;
    return mark === undefined ? erasure : { ...mark, isWhole: false };
  }

  #markers(): Promise<RecentMarkers> {
    return MarkerFollower.of(this.#call.unguarded).refresh();
  }
}

function scoreOfEvent(event: unknown): SentScore {
  const { type, body, idempotencyKey } = asObject(event);
  if (type === "score-create") return { ...langfuseScoreOf(body), idempotencyKey: firstText(idempotencyKey) };
  throw refused("PARAMETER_INVALID", "of Langfuse's events only score-create is stored", {
    field: "type",
    remedy: "send traces with a version of the SDK that uses OpenTelemetry",
  });
}

/** Throws a failure that is not the fault of one score. */
function refusalText(error: unknown): string {
  if (
    error instanceof LedgerError &&
    (error.code === "INVALID_ARGUMENT" || error.facts.reason === "FEEDBACK_FULL")
  )
    return error.message;
  throw error;
}

function jsonOf(body: Uint8Array): unknown {
  requireAtMost(body.length, limits.scoreBatchBytesMax, "bytes");
  const json = parseJson(body);
  if (!isJsonObject(json) && !Array.isArray(json)) throw malformed("the body is no JSON object or list");
  return json;
}

function requireAtMost(value: number, limit: number, unit: string): void {
  if (value <= limit) return;
  const facts = { field: "body", value, limit, remedy: "lower LANGFUSE_FLUSH_AT" };
  throw refused("PAYLOAD_TOO_LARGE", `the request has ${value} ${unit}, more than ${limit}`, facts);
}

function malformed(text: string): LedgerError {
  return refused("MESSAGE_MALFORMED", text, { field: "body", remedy: "send scores as Langfuse's SDK does" });
}
