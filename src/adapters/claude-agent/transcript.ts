/**
 * One transcript in one context: an entry for each line.
 *
 * @module
 */

import { isBrokenValueText } from "../../core/parsed-sentences.ts";
import {
  type LedgerClient,
  type LedgerEntry,
  type NewValue,
  readFailure,
  type Receipt,
} from "../../client/index.ts";
import { jsonText } from "../../client/json-text.ts";
import { parseUnrounded } from "../../client/long-numbers.ts";
import { parseObject } from "../json.ts";
import { nameOf } from "../names.ts";
import type { SessionEntry } from "./contract.ts";

/** Marks the entries that are lines. */
const lineKeyPrefix = "line:";
/** Leaves room in an idempotency key for the generation and the number of a part. */
const uuidLengthMax = 96;

/** The ids of lines without a uuid whose append has failed. The SDK retries with the same objects. */
const retriedIds = new WeakMap<SessionEntry, string>();

export function isLine({ key }: LedgerEntry): boolean {
  return key.startsWith(lineKeyPrefix);
}

/** Returns undefined if the value is not a JSON object, or if one of its parts is erased. Throws if a call fails. */
export async function readObject(
  ledger: LedgerClient,
  contextId: string,
  entry: LedgerEntry,
): Promise<Record<string, unknown> | undefined> {
  try {
    return parseObject(await ledger.read(contextId, entry).bytes(), parseUnrounded);
  } catch (error) {
    if (error instanceof SyntaxError || isBrokenValueText(readFailure(error).message)) return undefined;
    throw error;
  }
}

export async function readLine(
  ledger: LedgerClient,
  contextId: string,
  entry: LedgerEntry,
): Promise<SessionEntry | undefined> {
  return (await readObject(ledger, contextId, entry)) as SessionEntry | undefined;
}

/**
 * Appends the lines whose uuid the transcript does not have yet, and those without one. Idempotency keys stay used after an erasure, so
 * a transcript that is stored again needs another `generation`.
 */
export async function appendLines(
  ledger: LedgerClient,
  contextId: string,
  lines: readonly SessionEntry[],
  metadata: Record<string, string>,
  generation: bigint,
): Promise<Receipt[]> {
  const drawnIds = new Map<SessionEntry, string>();
  const draw = (line: SessionEntry): string => {
    const id = drawnIds.get(line) ?? retriedIds.get(line) ?? crypto.randomUUID();
    drawnIds.set(line, id);
    retriedIds.delete(line);
    return id;
  };
  const values = new Map<string, NewValue>();
  for (const [at, line] of lines.entries()) {
    const { type, uuid } = line;
    const id =
      typeof uuid === "string" && uuid !== "" ? await nameOf(uuid, uuidLengthMax) : `${draw(line)}:${at}`;
    const key = lineKeyPrefix + (typeof type === "string" ? await nameOf(type) : "");
    if (!values.has(id))
      values.set(id, {
        key,
        payload: jsonText(line, `entries[${at}]`),
        metadata,
        idempotencyKey: `${generation}:${id}`,
      });
  }
  try {
    return await putNew(ledger, contextId, [...values.values()]);
  } catch (error) {
    for (const [line, id] of drawnIds) retriedIds.set(line, id);
    throw error;
  }
}

/** The ledger refuses a whole batch if one uuid is stored with other contents. Halving finds that line and leaves it out. */
async function putNew(
  ledger: LedgerClient,
  contextId: string,
  values: readonly NewValue[],
): Promise<Receipt[]> {
  try {
    return await ledger.putBatch(contextId, values);
  } catch (error) {
    if (readFailure(error).reason !== "IDEMPOTENCY_KEY_REUSED") throw error;
    if (values.length === 1) return [];
    const half = values.length >> 1;
    const first = await putNew(ledger, contextId, values.slice(0, half));
    return [...first, ...(await putNew(ledger, contextId, values.slice(half)))];
  }
}
