import { useEffect, useState } from "preact/hooks";
import { dateOf } from "../shell/format.ts";
import type { SpanRow } from "./branches.ts";

/** A parent may never be sent, so silence ends a trace too. */
const silenceMs = 600_000;

/** A span is sent when it ends. So a trace runs while it has no span yet, or while a parent is missing and spans still come. */
export function useIsLive(rows: readonly SpanRow[]): boolean {
  const lastNs = rows.reduce(
    (last, { span: { entry } }) => (entry.appendedAtNs > last ? entry.appendedAtNs : last),
    0n,
  );
  const leftMs = Math.min(silenceMs, dateOf(lastNs).getTime() + silenceMs - Date.now());
  const isRunning = leftMs > 0 && rows.some(({ note }) => note === "parent missing");
  const [, redraw] = useState({});
  useEffect(() => {
    const timer = isRunning ? setTimeout(() => redraw({}), leftMs) : undefined;
    return () => clearTimeout(timer);
  });
  return isRunning || rows.length === 0;
}
