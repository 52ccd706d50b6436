/**
 * Connects a trace reader to the server and the tab.
 *
 * @module
 */

import { useLayoutEffect, useMemo } from "preact/hooks";
import { followContext } from "../shell/follow.ts";
import { explain, ledger } from "../shell/server.ts";
import { TraceReader } from "./trace-reader.ts";

/** Another `attempt` starts again from the first entry. */
export function useTrace(contextId: string, key: string, attempt: number): TraceReader {
  const stop = useMemo(() => new AbortController(), [contextId, key, attempt]);
  const { signal } = stop;
  const reader = useMemo(
    () => new TraceReader({ get: (range) => ledger.get(contextId, { ...range, signal }), explain }, key),
    [stop],
  );
  useLayoutEffect(() => {
    let visible: AbortController | undefined;
    const follow = (): void => {
      visible?.abort();
      visible = new AbortController();
      if (document.hidden) return;
      const ended = AbortSignal.any([signal, visible.signal]);
      reader
        .follow(() => followContext(contextId, { after: "now", signal: ended }))
        .catch((error: unknown) => ended.aborted || reader.fail(error));
    };
    follow();
    document.addEventListener("visibilitychange", follow, { signal });
    return () => stop.abort();
  }, [reader]);
  return reader;
}
