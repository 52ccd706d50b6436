import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { repeatingSpans } from "../../src/readers/formats/otel/calls.ts";
import { duration } from "../payload/spans.ts";
import { counted } from "../shell/format.ts";
import { Text, Time } from "../shell/parts.tsx";
import { showsExact } from "../shell/preferences.ts";
import { tracesLink } from "../shell/router.ts";
import type { SpanRow } from "./branches.ts";
import { listQuery, tracePrefixOf } from "./links.ts";

interface FactsProps {
  readonly contextId: string;
  readonly rows: readonly SpanRow[];
  readonly traces: number;
  /** True if the heading has the trace's name in place of its context. */
  readonly hasTitle: boolean;
}

const linksMax = 4;

/** The totals of the spans on the page, and links to the other traces of their services and conversations. */
export function TraceFacts({ contextId, rows, traces, hasTitle }: FactsProps): JSX.Element | null {
  return useMemo(() => {
    const axis = rows[0]?.axis;
    if (axis === undefined) return null;
    const spans = rows.map(({ span }) => span);
    const repeating = repeatingSpans(spans.map(({ facts }) => facts));
    const tokens = spans.reduce(
      (sum, { facts, totalTokens = 0 }) => sum + (repeating.has(facts) ? 0 : totalTokens),
      0,
    );
    const prefix = tracePrefixOf(contextId);
    const services = [...new Set(spans.map(({ service }) => service))].filter(Boolean).slice(0, linksMax);
    const named = spans.find(({ conversation }) => conversation !== "");
    return (
      <>
        {traces === 1 ? <Time ns={axis.start} /> : <b>{counted(traces, "trace")}</b>}
        {traces === 1 && <b>{duration(axis.length)}</b>}
        <b>{counted(spans.length, "span")}</b>
        {tokens > 0 && <b>{counted(tokens, "token")}</b>}
        {prefix !== undefined &&
          services.map((service) => (
            <span>
              Service{" "}
              <a href={tracesLink(listQuery(prefix, service))}>
                <Text of={service} />
              </a>
            </span>
          ))}
        {prefix !== undefined && named && (
          <span>
            All traces of{" "}
            <a href={tracesLink(listQuery(prefix, named.service, named.conversation))}>
              <Text of={named.conversation} />
            </a>
          </span>
        )}
        {hasTitle && (
          <code class="muted">
            <Text of={contextId} />
          </code>
        )}
      </>
    );
  }, [rows, showsExact.value]);
}
