import type { JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { withoutControls } from "../../src/core/utf8.ts";
import { Text } from "../shell/parts.tsx";
import { contextLink } from "../shell/router.ts";
import { ledger } from "../shell/server.ts";
import { type Excerpt, excerptsOf, type TraceExcerpts } from "./trace-excerpts.ts";
import type { TraceSummary } from "./trace-summary.ts";

const titles = { input: "Input", output: "Output", error: "Error" } as const;
const sides = ["input", "output", "error"] as const;

/** Reads spans only while its row is in sight or near it, so a long list costs no more than a short one. */
export function ExcerptRow({
  trace,
  columns,
}: {
  readonly trace: TraceSummary;
  readonly columns: number;
}): JSX.Element {
  const cell = useRef<HTMLTableCellElement>(null);
  const [isNear, setNear] = useState(false);
  const [excerpts, setExcerpts] = useState<TraceExcerpts | "unreadable">();
  const isWanted = excerpts === undefined && trace.spans > 0;
  useEffect(() => {
    if (!isWanted || cell.current === null) return undefined;
    const observer = new IntersectionObserver((changes) => setNear(changes.at(-1)?.isIntersecting === true), {
      rootMargin: "300px",
    });
    observer.observe(cell.current);
    return () => observer.disconnect();
  }, [isWanted]);
  useEffect(() => {
    if (!isWanted || !isNear) return undefined;
    const reading = new AbortController();
    excerptsOf(ledger, trace, reading.signal).then(setExcerpts, () => {
      if (!reading.signal.aborted) setExcerpts("unreadable");
    });
    return () => reading.abort();
  }, [isWanted, isNear]);
  return (
    <tr class="trace-excerpts">
      <td ref={cell} colSpan={columns} aria-busy={isWanted}>
        {excerpts === "unreadable" ? (
          <span class="muted">The spans could not be read.</span>
        ) : (
          sides.map((side) => {
            const excerpt = excerpts?.[side];
            return excerpt && <ExcerptLine contextId={trace.contextId} side={side} of={excerpt} />;
          })
        )}
      </td>
    </tr>
  );
}

function ExcerptLine(props: {
  readonly contextId: string;
  readonly side: keyof TraceExcerpts;
  readonly of: Excerpt;
}): JSX.Element {
  const { text, from, sequence } = props.of;
  return (
    <a
      class={`trace-${props.side}`}
      href={contextLink(props.contextId, sequence)}
      title={withoutControls(text)}
    >
      <small>{titles[props.side]}</small>{" "}
      {from !== "" && (
        <span class="trace-from muted">
          <Text of={from} />:{" "}
        </span>
      )}
      <Text of={text} />
    </a>
  );
}
