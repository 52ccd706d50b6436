import type { Client } from "@connectrpc/connect";
import { defined } from "../core/defined.ts";
import type { CompactResponse, EraseResponse, ErasureService } from "../gen/converge/ledger/v1/erasure_pb.ts";
import type { SendCall } from "./call.ts";
import { randomKey } from "./random-id.ts";

/** One entry by its sequence, with its parts; a range with both ends inclusive; or the whole context. */
export type ErasedEntries =
  | number
  | bigint
  | { readonly from: number | bigint; readonly to?: number | bigint }
  | { readonly from?: number | bigint; readonly to: number | bigint }
  | "all";

export interface EraseOptions {
  /** At most 256 bytes. Every reader sees it, and it cannot be erased. */
  readonly reason?: string;
  readonly signal?: AbortSignal;
}

export interface EraseRangeOptions extends EraseOptions {
  /** Also erases the feedback, copies and long outputs of this entry, as `eraseValue` does. The range must be the entry, or parts of it. */
  readonly attachmentsOf?: bigint | undefined;
}

export interface ErasureCalls {
  /** Destroys the contents of entries, and keeps their hashes. `pending` of the answer names nodes that may still have them. */
  erase(contextId: string, entries: ErasedEntries, options?: EraseRangeOptions): Promise<EraseResponse>;
  /** Gives free space in the storage of the server that answers back to its disk. */
  compact(options?: Pick<EraseOptions, "signal">): Promise<CompactResponse>;
}

export function erasureCalls(
  service: Client<typeof ErasureService>,
  call: SendCall,
  callOneNode: SendCall,
): ErasureCalls {
  return {
    async erase(contextId, entries, { reason = "", signal, attachmentsOf } = {}) {
      const request = {
        contextId,
        reason,
        idempotencyKey: randomKey(),
        ...rangeOf(entries),
        ...defined({ attachmentsOf }),
      };
      return await call(signal, (how) => service.erase(request, how));
    },
    compact: ({ signal } = {}) => callOneNode(signal, (how) => service.compact({}, how)),
  };
}

export function isSequence(value: unknown): value is number | bigint {
  return (typeof value === "bigint" || Number.isSafeInteger(value)) && Number(value) >= 1;
}

/** A sequence that is undefined by mistake, or misspelt, must not erase more. */
function rangeOf(entries: ErasedEntries): { whole?: boolean; fromSequence?: bigint; toSequence?: bigint } {
  if (entries === "all") return { whole: true };
  const range = typeof entries === "object" && entries !== null ? entries : { from: entries, to: entries };
  for (const [name, value] of Object.entries(range)) {
    if (!isSequence(value) || (name !== "from" && name !== "to"))
      throw new TypeError(
        `${name}: ${String(value)} does not say what to erase: give a sequence, { from, to }, or "all"`,
      );
  }
  const { from, to } = range;
  return defined({
    fromSequence: from === undefined ? from : BigInt(from),
    toSequence: to === undefined ? to : BigInt(to),
  });
}
