/**
 * A record may be stored with its secrets and be sent again without them, or the other way round. An earlier version may have stored
 * it without regard to its project. That is a retry, although the ledger refuses it as other contents under the same
 * idempotency key.
 *
 * @module
 */

import { partsKeyPrefix } from "../../client/split-value.ts";
import { entryOf, isTombstone } from "../../core/erasure.ts";
import type { LedgerError } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import { getDefaults, type GetRequest, type LedgerApi } from "../../record/ledger/ledger-api.ts";
import type { StoredEntry } from "../../record/ledger/store-port.ts";
import { keyOf, type Run } from "./runs.ts";

type Reader = Pick<LedgerApi, "get">;

interface Attempt {
  readonly contextId: string;
  readonly run: Run;
  readonly variant: number;
}

/** The last argument is the refusal of the attempt. A run is one batch, so the entry that it names tells where the others are. */
export async function isStoredInOtherForm(
  ledger: Reader,
  { contextId, run, variant }: Attempt,
  { facts: { value, sequence = 0 } }: LedgerError,
): Promise<boolean> {
  if (run.items.every(({ otherPayload }) => otherPayload === undefined)) return false;
  const forms = run.items.map(({ payload, otherPayload }) => otherPayload ?? payload);
  // The parts of a large record have numbers after its key.
  const key = String(value).replace(/#\d+$/, "");
  const index = forms.findIndex((_, at) => keyOf(run, at, variant) === key);
  const form = forms[index];
  if (form === undefined || sequence <= index) return false;
  if (form.length > limits.payloadBytesMax)
    return await arePartsOf(
      form,
      rowsOf(ledger, { contextId, key: partsKeyPrefix + encodeURIComponent(key) }),
    );
  const afterSequence = BigInt(sequence - index - 1);
  const range = { contextId, afterSequence, beforeSequence: afterSequence + BigInt(forms.length + 1) };
  let matched = 0;
  for await (const row of rowsOf(ledger, range)) {
    if (!isTombstone(row) && !hasPayload(row, forms[matched])) return false;
    matched += 1;
  }
  return matched === forms.length;
}

async function arePartsOf(whole: Uint8Array, rows: AsyncIterable<StoredEntry>): Promise<boolean> {
  let offset = 0;
  for await (const row of rows) {
    const part = entryOf(row)?.payload;
    if (part === undefined || !sameBytes(part, whole.subarray(offset, offset + part.length))) return false;
    offset += part.length;
  }
  return offset === whole.length;
}

function hasPayload(row: StoredEntry, payload: Uint8Array | undefined): boolean {
  const stored = entryOf(row)?.payload;
  return stored !== undefined && payload !== undefined && sameBytes(stored, payload);
}

async function* rowsOf(
  ledger: Reader,
  range: Partial<GetRequest> & { contextId: string },
): AsyncGenerator<StoredEntry, void> {
  let request: GetRequest = { ...getDefaults, maxBytes: limits.payloadBytesMax, isCheck: true, ...range };
  for (;;) {
    const { entries, more } = await ledger.get(request);
    yield* entries;
    const last = entries.at(-1);
    if (!more || last === undefined) return;
    request = { ...request, afterSequence: BigInt(last.sequence) };
  }
}
