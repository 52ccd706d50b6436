/**
 * The SDK's optional ways to rewrite a history, as plans for the writer.
 *
 * @module
 */

import { sha256Of } from "../text.ts";
import type { HistoryMutation, HistoryTransactionArgs } from "./contract.ts";
import { encodeItems } from "./layout.ts";
import type { Plan } from "./writer.ts";

export function planTransaction({ operationId, transaction }: HistoryTransactionArgs<unknown>): Plan {
  if (typeof operationId !== "string" || operationId.trim() === "")
    throw new TypeError("operationId is missing or blank: give text that stays the same in a retry");
  if (transaction?.type !== "append_items" && transaction?.type !== "replace_suffix")
    throw new TypeError('transaction.type is unknown: give "append_items" or "replace_suffix"');
  const [expected, adds] =
    transaction.type === "append_items"
      ? [[], encodeItems("items", transaction.items)]
      : [
          encodeItems("expectedSuffix", transaction.expectedSuffix),
          encodeItems("replacement", transaction.replacement),
        ];
  const suffix = canonicalJson(expected.map(({ payload }) => JSON.parse(payload) as unknown));
  const kind = transaction.type === "append_items" ? "add" : "replace";
  const contents = canonicalJson({ operationId, transaction });

  return async (history, head) => {
    const digest = await sha256Of(contents);
    const applied = await history.operation(head, operationId);
    if (applied?.digest === digest) return undefined;
    if (applied !== undefined)
      throw new Error(
        `operation ${operationId} was applied with a different transaction: use a new operationId`,
      );
    const { entries, ...read } = await history.tail(head, expected.length);
    if (canonicalJson(await history.items(entries)) === suffix)
      return { kind, ...read, removes: entries, adds, operation: { id: operationId, digest } };
    // The same transaction of another writer may have changed the suffix just now.
    if ((await history.operation(head, operationId))?.digest === digest) return undefined;
    throw new Error("the history no longer ends with expectedSuffix: read it again");
  };
}

/** Replaces the first function call with each id and removes the others. The items after the first change are stored again. */
export function planMutations(mutations: readonly HistoryMutation<unknown>[]): Plan {
  const known = structuredClone(mutations.filter(({ type }) => type === "replace_function_call"));
  return async (history, head) => {
    const { entries, ...read } = await history.tail(head, Infinity);
    const stored = await history.items<{ type?: unknown; callId?: unknown }>(entries);
    let items = stored;
    for (const { callId, replacement } of known) {
      const isCall = (item: (typeof items)[number]): boolean =>
        item.type === "function_call" && item.callId === callId;
      const first = items.findIndex(isCall);
      if (first >= 0)
        items = items.filter((item) => !isCall(item)).toSpliced(first, 0, replacement as object);
    }
    const from = stored.findIndex((item, at) => item !== items[at]);
    if (from < 0) return undefined;
    const adds = encodeItems("replacement", items.slice(from));
    return { kind: "replace", ...read, removes: entries.slice(from), adds };
  };
}

/** Equal values have the same text, whatever the order of their fields. */
function canonicalJson(value: unknown): string {
  return JSON.stringify(value, (_, field: unknown) =>
    typeof field === "object" && field !== null && !Array.isArray(field)
      ? Object.fromEntries(Object.entries(field).toSorted(([left], [right]) => (left < right ? -1 : 1)))
      : field,
  );
}
