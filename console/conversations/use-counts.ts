import { useMemo, useState } from "preact/hooks";
import type { ConversationCounts, ConversationsOptions } from "../../src/client/conversations.ts";
import { useLoaded } from "../shell/loading.ts";
import { ledger } from "../shell/server.ts";
import { useLive } from "./use-live.ts";

export interface CountsState {
  readonly counts: ConversationCounts | undefined;
  readonly problem: string | undefined;
  /** Undefined if the live counts are exact. */
  readonly fullCount: FullCount | undefined;
}

export interface FullCount {
  readonly state: "offered" | "running" | "done";
  readonly start: () => void;
}

const tallyNames = ["all", "failed", "waiting", "flagged"] as const;
/** Counting stops below this while the server catches up with new data. */
const usefulCountMin = 100;

/** Quick counts are live, and may be lower bounds. A full count takes their place; it is costly, so it runs only on request. */
export function useCounts(filters: ConversationsOptions): CountsState {
  const selection = useMemo(() => filters, [JSON.stringify(filters)]);
  const quick = useLive(
    (signal, allowStale) => ledger.countConversations({ ...selection, quick: true, allowStale, signal }),
    [selection],
    ({ all }) => all?.atLeast === true && all.count < usefulCountMin,
  );
  const [request, setRequest] = useState<{ selection: ConversationsOptions }>();
  const isRequested = request?.selection === selection;
  const full = useLoaded(
    async (signal) => (isRequested ? await ledger.countConversations({ ...selection, signal }) : undefined),
    [selection, request],
  );

  const lowerBounds = tallyNames.filter((name) => quick.value?.[name]?.atLeast);
  let counts = quick.value;
  for (const name of lowerBounds)
    if (counts !== undefined && full.value !== undefined) counts = { ...counts, [name]: full.value[name] };

  let state: FullCount["state"] = "offered";
  if (full.value !== undefined) state = "done";
  else if (isRequested && full.problem === undefined) state = "running";
  const start = (): void => {
    if (state !== "running") setRequest({ selection });
  };
  return {
    counts,
    problem: quick.problem ?? full.problem,
    fullCount: lowerBounds.length > 0 ? { state, start } : undefined,
  };
}
