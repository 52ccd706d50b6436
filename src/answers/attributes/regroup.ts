/**
 * Appends the pointers that the stored traces of a service need under its current attribute names. No reading follows such a pointer
 * before the names record that all are there, so an interrupted run changes no conversation.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { entryOf, erasureKey } from "../../core/erasure.ts";
import { LedgerError, quote } from "../../core/errors.ts";
import { asList } from "../../core/json-values.ts";
import { limits } from "../../core/limits.ts";
import { refused } from "../../core/reasons.ts";
import { jsonIfValid, unlessThrown } from "../../core/unless-thrown.ts";
import { decodeUtf8, encodeUtf8 } from "../../core/utf8.ts";
import type { AppendInput } from "../../core/validate.ts";
import {
  type RegroupTracesResponse,
  RegroupTracesResponseSchema,
} from "../../gen/converge/ledger/v1/attributes_pb.ts";
import type { NamedService } from "../../readers/attribute-names/name-changes.ts";
import { pointerInputOf, traceOfService } from "../../readers/formats/otel/pointers.ts";
import { entryMessageOf, LedgerPort, type ReadingCall } from "../../readers/ledger-port.ts";
import { getDefaults, type LedgerApi } from "../../record/ledger/ledger-api.ts";
import { inLanes } from "../../system/in-lanes.ts";
import { withKey } from "../retention/traces/list-entries.ts";
import type { ScanSlot } from "../scan/scan-slot.ts";
import { serviceListsAfter } from "./service-lists.ts";

export interface Regrouping extends NamedService {
  /** Unguarded, because the names apply to all tenants. */
  readonly ledger: Pick<LedgerApi, "get" | "list" | "appendBatch">;
  readonly slot: ScanSlot;
  /** The names as they will be afterwards. */
  readonly attributeNames: ReadingCall["attributeNames"];
  readonly conversation: string;
  readonly author: string;
  readonly isDryRun: boolean;
}

/** The next trace is in the first list after `startAfter`, behind the entry `sequence`. */
interface Place {
  readonly startAfter: string;
  readonly sequence: number;
}

const tracesPerStep = 128;
const readLanes = 8;
const pageMs = 2000;
const gapsMax = 20;

/** Works for a few seconds. Rejects with LedgerError. */
export async function regroupPage(regrouping: Regrouping, pageToken: string): Promise<RegroupTracesResponse> {
  const { ledger, slot, conversation } = regrouping;
  const done = create(RegroupTracesResponseSchema);
  const pausedAt = ({ startAfter, sequence }: Place): RegroupTracesResponse =>
    Object.assign(done, {
      nextPageToken: encodeUtf8(JSON.stringify([conversation, startAfter, sequence])).toBase64({
        alphabet: "base64url",
        omitPadding: true,
      }),
    });
  for (let { startAfter, sequence } = placeOf(pageToken, conversation); ;) {
    await slot.pause();
    const { candidates, next } = await serviceListsAfter(ledger, regrouping, startAfter);
    for (const listId of candidates) {
      for (let after; (after = await regroupStep(regrouping, listId, sequence, done)) !== undefined;) {
        sequence = after;
        if (slot.ageMs > pageMs) return pausedAt({ startAfter, sequence });
      }
      [startAfter, sequence] = [listId, 0];
    }
    if (next === undefined) return done;
    startAfter = next;
    if (slot.ageMs > pageMs) return pausedAt({ startAfter, sequence });
  }
}

/** Takes the next traces of a list. Returns the sequence of the last pointer; undefined if there was none. */
async function regroupStep(
  regrouping: Regrouping,
  listId: string,
  after: number,
  done: RegroupTracesResponse,
): Promise<number | undefined> {
  const range = { contextId: listId, key: "trace", afterSequence: BigInt(after), limit: tracesPerStep };
  const { entries } = await regrouping.ledger.get({
    ...getDefaults,
    ...range,
    maxBytes: limits.readPageBytes,
  });
  const traceIds = entries.flatMap((stored) => {
    const pointer = entryOf(stored);
    return (pointer && traceOfService(listId, entryMessageOf(pointer))) ?? [];
  });
  // A conversation with the name of the service has no such pointers.
  if (traceIds.length === 0 && after === 0) return undefined;
  const named = await inLanes(traceIds, readLanes, (id) => conversationsOf(regrouping, listId, id, done));
  const pointers = new Map<string, AppendInput[]>();
  for (const [at, traceId] of traceIds.entries())
    for (const contextId of named[at] ?? [])
      pointers.getOrInsert(contextId, []).push(pointerInputOf(traceId));
  if (!regrouping.isDryRun)
    await inLanes([...pointers], tracesPerStep, ([contextId, inputs]) =>
      append(regrouping, contextId, inputs, done),
    );
  return entries.at(-1)?.sequence;
}

/** Returns the contexts of the conversations that the service names in a trace, with those of inner agents. */
async function conversationsOf(
  { ledger, slot, attributeNames }: Regrouping,
  listId: string,
  traceId: string,
  done: RegroupTracesResponse,
): Promise<string[]> {
  using port = new LedgerPort({ ...slot.reading, ledger, attributeNames });
  try {
    const { spans, logs, conversations, innerIds } = await port.outlines().trace(traceId);
    if (spans.length + logs.length === 0) return [];
    const own = [...conversations, ...innerIds.keys()].filter((id) => id.startsWith(`${listId}/`));
    done.traces += 1;
    if (own.length === 0) done.unnamed += 1;
    return own;
  } catch (error) {
    if (!(error instanceof LedgerError) || error.code !== "DATA_LOSS") throw error;
    if (done.gaps.length < gapsMax) done.gaps.push(`${quote(traceId)} was not read: ${error.message}`);
    return [];
  }
}

async function append(
  regrouping: Regrouping,
  contextId: string,
  inputs: readonly AppendInput[],
  done: RegroupTracesResponse,
): Promise<void> {
  const { ledger, author } = regrouping;
  try {
    const receipts = await ledger.appendBatch(contextId, inputs, { minCopies: 0, salt: true, author });
    const known = inputs.filter((_, at) => receipts[at]?.duplicate === true);
    const again = known.length === 0 ? [] : await erasedAmong(ledger, contextId, known);
    if (again.length > 0) await ledger.appendBatch(contextId, again, { minCopies: 0, salt: true, author });
    done.pointers += inputs.length - known.length + again.length;
  } catch (error) {
    // Any writer of the context may have taken the key of a pointer.
    if (!(error instanceof LedgerError) || error.facts.reason !== "IDEMPOTENCY_KEY_REUSED") throw error;
    if (inputs.length > 1) for (const input of inputs) await append(regrouping, contextId, [input], done);
    else if (done.gaps.length < gapsMax)
      done.gaps.push(`${quote(contextId)} lacks a pointer: ${error.message}`);
  }
}

/** An erased pointer keeps its idempotency key. Returns those that the context no longer has, with new keys. */
async function erasedAmong(
  ledger: Regrouping["ledger"],
  contextId: string,
  pointers: readonly AppendInput[],
): Promise<AppendInput[]> {
  const request = { ...getDefaults, contextId, maxBytes: limits.readPageBytes };
  const [record] = (await ledger.get({ ...request, key: erasureKey, limit: 1, newestFirst: true })).entries;
  if (record === undefined) return [];
  const lacking = new Map(pointers.map((pointer) => [decodeUtf8(pointer.payload), pointer]));
  for await (const { payload } of withKey(ledger, contextId, "trace")) lacking.delete(decodeUtf8(payload));
  return Array.from(lacking.values(), (pointer) => ({
    ...pointer,
    idempotencyKey: `${pointer.idempotencyKey}-${record.sequence}`,
  }));
}

function placeOf(pageToken: string, conversation: string): Place {
  if (pageToken === "") return { startAfter: "", sequence: 0 };
  const [begunWith, startAfter, sequence] = asList(
    jsonIfValid(unlessThrown(() => Uint8Array.fromBase64(pageToken, { alphabet: "base64url" })) ?? ""),
  );
  const isPlace =
    typeof startAfter === "string" &&
    typeof sequence === "number" &&
    Number.isSafeInteger(sequence) &&
    sequence >= 0;
  if (isPlace && begunWith === conversation) return { startAfter, sequence };
  throw refused("PARAMETER_INVALID", "the page token is of no regrouping with the service's current names", {
    field: "page_token",
    value: pageToken.slice(0, 64),
    remedy: "begin again without one",
  });
}
