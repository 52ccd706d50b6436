import { useEffect, useRef, useState } from "preact/hooks";
import type { Message } from "../../src/readers/message.ts";
import { allowedSilenceMs } from "../../src/readers/running.ts";
import { dateOf } from "../shell/format.ts";

export interface Activity {
  /** The last message is recent, and an answer to it is still due. */
  readonly isRunning: boolean;
  /** A message has come a moment ago, while the page was open. */
  readonly hasGrown: boolean;
}

const momentMs = 10_000;

export function useActivity(messages: readonly Message[] | undefined): Activity {
  const seen = useRef<{ extent?: string; grownAtMs: number }>({ grownAtMs: 0 }).current;
  const last = messages?.findLast(({ isSideCall }) => !isSideCall);
  if (messages !== undefined) {
    // A streamed answer grows by entries.
    const extent = `${messages.length} ${last?.sequence} ${last?.alsoIn?.length}`;
    if (seen.extent !== undefined && seen.extent !== extent) seen.grownAtMs = Date.now();
    seen.extent = extent;
  }
  const lastMs = Math.max(seen.grownAtMs, dateOf(last?.timeNs ?? 0n).getTime());
  const isRunning = last !== undefined && Math.abs(Date.now() - lastMs) < allowedSilenceMs(last);
  const hasGrown = Date.now() - seen.grownAtMs < momentMs;

  const [, redraw] = useState({});
  useEffect(() => {
    const timer = isRunning || hasGrown ? setTimeout(() => redraw({}), momentMs) : undefined;
    return () => clearTimeout(timer);
  });
  return { isRunning, hasGrown };
}
