/**
 * The parameters that place an append after other entries: its causes, and a received Lamport time.
 *
 * @module
 */

import { type EntryReference, referenceText } from "../../../../core/causes.ts";
import { checkCauses } from "../../../../core/check-causes.ts";
import { limits } from "../../../../core/limits.ts";
import { readCause } from "../../../../core/json-lines/line-causes.ts";
import { type QueryParameter, wrongParameter } from "./parameters.ts";
import type { Asked } from "./route.ts";

export const lamportHeader = "Ledger-Received-Lamport";
const lamportParameter = "received_lamport";

export const orderParameters: readonly QueryParameter[] = [
  {
    name: "cause",
    isList: true,
    guesses: ["causes", "caused_by", "because", "parent"],
    description: `an entry that led to this one, as CONTEXT@SEQUENCE; up to ${limits.causesMax}`,
  },
  {
    name: lamportParameter,
    guesses: ["lamport", "clock"],
    description: "a Lamport time that the sender has seen: the entry gets a higher one",
  },
];

export interface AppendOrder {
  readonly causes: readonly EntryReference[];
  readonly receivedLamport: bigint;
}

/** Throws INVALID_ARGUMENT. */
export function requestOrder({ request, query }: Asked): AppendOrder {
  const causes = distinct(
    query.pairs.flatMap(([name, value]) => (name === "cause" ? [readCause(value, name)] : [])),
  );
  checkCauses(causes);
  const inQuery = lamportOf(lamportParameter, query.text(lamportParameter));
  const inHeader = lamportOf(lamportHeader, request.headers.get(lamportHeader) ?? undefined);
  if (inQuery !== undefined && inHeader !== undefined && inQuery !== inHeader)
    throw wrongParameter(
      lamportParameter,
      String(inQuery),
      `differs from the header ${lamportHeader}`,
      "give it once",
    );
  return { causes, receivedLamport: inQuery ?? inHeader ?? 0n };
}

/** Returns the order of a line that also follows everything that its request names. */
export function afterBoth(line: AppendOrder, request: AppendOrder): AppendOrder {
  return {
    causes: request.causes.length === 0 ? line.causes : distinct([...line.causes, ...request.causes]),
    receivedLamport:
      line.receivedLamport > request.receivedLamport ? line.receivedLamport : request.receivedLamport,
  };
}

function distinct(causes: readonly EntryReference[]): EntryReference[] {
  return [...new Map(causes.map((cause) => [referenceText(cause), cause])).values()];
}

function lamportOf(field: string, text: string | undefined): bigint | undefined {
  if (text === undefined) return undefined;
  if (/^\d{1,19}$/.test(text) && BigInt(text) <= limits.lamportMax) return BigInt(text);
  throw wrongParameter(field, text, "is not accepted", `give a whole number from 0 to ${limits.lamportMax}`);
}
