import type { JSX } from "preact";
import { useRef } from "preact/hooks";
import type { ContextInfo } from "../../src/gen/converge/ledger/v1/ledger_pb.ts";
import { type Answers, readOverview } from "../home/overview.ts";
import { counted } from "../shell/format.ts";
import { useLoaded } from "../shell/loading.ts";
import { Badge, Text, Time } from "../shell/parts.tsx";
import { contextLink } from "../shell/router.ts";
import { hasJustGrown } from "./growth.ts";
import { recentShownMax, type Shown } from "./listing.ts";

/** Contexts by their last change. A filter may match more than a page; only the first have previews then. */
export function RecentContexts({ shown }: { readonly shown: Shown }): JSX.Element {
  return (
    <ul class="card flush recent" aria-label="Contexts">
      {shown.contexts.map((context, index) => (
        <li key={context.contextId}>
          <span class="recent-id">
            <a href={contextLink(context.contextId)}>
              <Text of={context.contextId} />
            </a>{" "}
            {hasJustGrown(shown, context) && <Badge tone="good">active</Badge>}
          </span>
          <Time ns={context.lastAppendedAtNs} relative />
          {index < recentShownMax && <Preview context={context} />}
          <span class="note recent-count">{counted(context.latestSequence, "entry", "entries")}</span>
        </li>
      ))}
    </ul>
  );
}

/** Is read again when the context grows, when an erasure has made it smaller, and after a failure or a gap. */
function Preview({ context }: { readonly context: ContextInfo }): JSX.Element {
  const { contextId, latestSequence, bytes } = context;
  const { value, problem } = useLoaded<Answers["preview"]>(
    async (signal, before) =>
      before?.gaps.length === 0 ? before : await readOverview("preview", { context: contextId }, signal),
    [latestSequence, bytes],
    5000,
  );
  const line = useRef("");
  if (problem !== undefined) line.current = `No preview: ${problem}`;
  else if (value !== undefined) line.current = value.text || (value.gaps[0] ?? "");
  return (
    <p class="recent-preview">
      <Text of={line.current} />
    </p>
  );
}
