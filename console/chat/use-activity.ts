import { useEffect, useRef, useState } from "preact/hooks";
import type { Message } from "../../src/readers/message.ts";
import { dateOf } from "../shell/format.ts";

export interface Activity {
  /** The last message is recent, and an answer to it is still due. */
  readonly isRunning: boolean;
  /** A message has come a moment ago, while the page was open. */
  readonly hasGrown: boolean;
}

/** No source stores that a run is under way, so silence ends it. */
const silenceMs = 120_000;
/** A build or a test run is silent for longer than a model. */
const toolSilenceMs = 600_000;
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
  const allowedMs = last?.parts.at(-1)?.kind === "call" ? toolSilenceMs : silenceMs;
  const isRunning = last !== undefined && awaitsAnswer(last) && Math.abs(Date.now() - lastMs) < allowedMs;
  const hasGrown = Date.now() - seen.grownAtMs < momentMs;

  const [, redraw] = useState({});
  useEffect(() => {
    const timer = isRunning || hasGrown ? setTimeout(() => redraw({}), momentMs) : undefined;
    return () => clearTimeout(timer);
  });
  return { isRunning, hasGrown };
}

function awaitsAnswer({ role, parts }: Message): boolean {
  if (role === "assistant") return parts.at(-1)?.kind === "call";
  return ["user", "tool", "task", "prompt", "retrieval"].includes(role);
}
