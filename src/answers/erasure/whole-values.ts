/**
 * A client erases the parts of a split value before its entry, which alone leads to them. A caller who may not read cannot find them,
 * so the server does not let it erase that entry first.
 *
 * @module
 */

import { quote } from "../../core/errors.ts";
import { refused } from "../../core/reasons.ts";
import { partListIn } from "../../readers/formats/split-value.ts";
import { onContext, scopeText } from "../../record/access/scopes.ts";
import { partsKeyPrefix } from "../../client/split-value.ts";
import type { EraseWithAttachments } from "./attachments/eraser.ts";
import { entriesOf, pagesOf, type Reading } from "./late/pages.ts";
import { rangesOf } from "./model/ranges.ts";

/** `ledger` is unguarded. */
export function keepingValuesWhole(erase: EraseWithAttachments, ledger: Reading): EraseWithAttachments {
  return async (pass, input, signal) => {
    const { contextId, from = 0n, to } = input;
    const scope = onContext("read", contextId);
    const isBlind = from >= 1n && from === to && !pass.may(scope);
    const [first] = rangesOf(isBlind ? await partsOf(ledger, contextId, from) : []);
    if (first === undefined) return await erase(pass, input, signal);
    throw refused(
      "SCOPE_MISSING",
      `entry ${from} of ${quote(contextId)} is a large value, whose parts would stay`,
      {
        field: "scope",
        value: scopeText(scope).slice(0, 256),
        remedy: `add the scope to read the context, or erase the range from ${first.from} to ${first.to} and repeat this erasure`,
      },
    );
  };
}

/** Returns those that are not erased. A damaged entry has none. */
async function partsOf(ledger: Reading, contextId: string, sequence: bigint): Promise<bigint[]> {
  const { value: entry } = await entriesOf(ledger, contextId, sequence - 1n).next();
  const key = entry?.sequence === sequence ? partListIn(entry)?.partsKey : undefined;
  if (key?.startsWith(partsKeyPrefix) !== true) return [];
  const sequences: bigint[] = [];
  for await (const { entries } of pagesOf(ledger, { contextId, key, isCheck: true }))
    sequences.push(...entries.map((part) => BigInt(part.sequence)));
  return sequences.filter((each) => each < sequence);
}
