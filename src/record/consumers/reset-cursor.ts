/**
 * Finds the cursor for a position that an operator names: the end of the ledger, a time, or the entry to pass.
 *
 * @module
 */

import { type EntryReference, referenceText } from "../../core/causes.ts";
import type { ConsumerRow } from "../../core/consumer.ts";
import { quote } from "../../core/errors.ts";
import { refused } from "../../core/reasons.ts";
import type { LedgerApi } from "../ledger/ledger-api.ts";
import { timeOfStored } from "../ledger/order/local-order.ts";
import { walkRequest } from "../ledger/order/walk-lag.ts";
import type { ConsumerInput } from "./consumer-checks.ts";
import { lagRequest } from "./consumer-lag.ts";

type Follower = Pick<LedgerApi, "follow">;

export async function cursorOfNow(ledger: Follower, prefix: string, signal: AbortSignal): Promise<string> {
  for await (const [first] of ledger.follow(walkRequest({ prefix, cursor: "now" }), signal))
    if (first !== undefined) return first.cursor;
  // Only the signal ends a watch without an error.
  throw signal.reason;
}

/** Returns the cursor before the first entry of that time or later. Loaded entries keep older times, so the order cannot be bisected. */
export async function cursorOfTime(
  ledger: Follower,
  { prefix, key }: ConsumerInput,
  sinceNs: bigint,
  signal: AbortSignal,
): Promise<string> {
  let before = "";
  for await (const events of ledger.follow(walkRequest({ prefix, key, cursor: "" }), signal))
    for (const { news, cursor } of events) {
      if (news.kind === "caughtUp") return cursor;
      if (news.kind === "entry" && (timeOfStored(news.entry) ?? 0n) >= sinceNs) return before;
      before = cursor;
    }
  throw signal.reason;
}

/** Throws CURSOR_INVALID unless the entry is the first that waits: passing a later one would skip others. */
export async function cursorPast(
  ledger: Pick<LedgerApi, "lag">,
  consumer: ConsumerRow,
  entry: EntryReference,
): Promise<string> {
  const { first } = await ledger.lag(lagRequest(consumer));
  const [asked, waiting] = [referenceText(entry), first && referenceText(first)];
  if (first !== undefined && asked === waiting) return first.cursor;
  const text = `${quote(asked)} is not the first entry that waits for consumer ${quote(consumer.name)}`;
  throw refused("CURSOR_INVALID", waiting === undefined ? text : `${text}: that is ${quote(waiting)}`, {
    field: "cursor",
    value: asked,
    remedy: "pass the entry that the list of consumers names",
  });
}
