import type { MessageInitShape } from "@bufbuild/protobuf";
import type { Client } from "@connectrpc/connect";
import { defined } from "../core/defined.ts";
import type {
  CompactResponse,
  EraseConversationsRequestSchema,
  EraseConversationsResponse,
  EraseResponse,
  ErasureService,
} from "../gen/converge/ledger/v1/erasure_pb.ts";
import type { SendCall } from "./integrity-calls.ts";
import { randomKey } from "./random-id.ts";

/** One entry by its sequence, a range with both ends inclusive, or the whole context. */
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

export interface ErasureCalls {
  /** Destroys the contents of entries, and keeps their hashes. `pending` of the answer names nodes that may still have them. */
  erase(contextId: string, entries: ErasedEntries, options?: EraseOptions): Promise<EraseResponse>;
  /** Yields the events of one EraseConversations as they come, without a time limit. Ending the loop stops the erasure. */
  erasureEvents(
    request: MessageInitShape<typeof EraseConversationsRequestSchema>,
    options?: Pick<EraseOptions, "signal">,
  ): AsyncGenerator<EraseConversationsResponse["event"], void>;
  /** Gives free space in the storage of the server that answers back to its disk. */
  compact(options?: Pick<EraseOptions, "signal">): Promise<CompactResponse>;
}

export function erasureCalls(
  service: Client<typeof ErasureService>,
  call: SendCall,
  callOneNode: SendCall,
): ErasureCalls {
  return {
    async erase(contextId, entries, { reason = "", signal } = {}) {
      const request = {
        contextId,
        reason,
        idempotencyKey: randomKey(),
        ...rangeOf(entries),
      };
      return await call(signal, (how) => service.erase(request, how));
    },
    async *erasureEvents(request, { signal } = {}) {
      const ended = new AbortController();
      const how = { signal: AbortSignal.any([ended.signal, ...(signal ? [signal] : [])]) };
      try {
        const [responses, first] = await call(signal, async () => {
          const opened = service.eraseConversations(request, how)[Symbol.asyncIterator]();
          return [opened, await opened.next()] as const;
        });
        for (let next = first; next.done !== true; next = await responses.next()) yield next.value.event;
      } finally {
        ended.abort();
      }
    },
    compact: ({ signal } = {}) => callOneNode(signal, (how) => service.compact({}, how)),
  };
}

/** A sequence that is undefined by mistake, or misspelt, must not erase more. */
function rangeOf(entries: ErasedEntries): { whole?: boolean; fromSequence?: bigint; toSequence?: bigint } {
  if (entries === "all") return { whole: true };
  const range = typeof entries === "object" && entries !== null ? entries : { from: entries, to: entries };
  for (const [name, value] of Object.entries(range)) {
    const isSequence = (typeof value === "bigint" || Number.isSafeInteger(value)) && value >= 1;
    if (!isSequence || (name !== "from" && name !== "to"))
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
