/**
 * Says in words what a trace on the page lacks.
 *
 * @module
 */

import type { JSX } from "preact";
import { count, counted } from "../shell/format.ts";
import { useLoaded } from "../shell/loading.ts";
import { Problem } from "../shell/parts.tsx";
import { searchLink } from "../shell/router.ts";
import { ledger } from "../shell/server.ts";
import type { SpanRow } from "./branches.ts";
import { isSplitValue, type TraceState } from "./trace-reader.ts";

interface MissingProps {
  readonly contextId: string;
  readonly state: TraceState;
  readonly rows: readonly SpanRow[];
  readonly onMore: () => void;
}

export function Missing({ contextId, state, rows, onMore }: MissingProps): JSX.Element {
  const { through, latest, isFull, erased, damaged, others, wasReset, problem } = state;
  const orphans = rows.filter(({ note }) => note === "parent missing");
  const parents = new Set(orphans.map(({ span }) => `${span.traceId} ${span.parentId}`)).size;
  const split = others.filter(isSplitValue).length;
  const isRead = through >= latest;
  const cause =
    erased.length + damaged.length + split > 0
      ? "among the entries named here, still running, or never sent"
      : "still running, or never sent";
  const sentences = [
    erased.length > 0 && `${counted(erased.length, "entry was", "entries were")} erased.`,
    split > 0 &&
      `${counted(split, "entry is", "entries are")} above 4 MiB and stored in parts: see "Other entries" below the tree.`,
    isRead &&
      parents > 0 &&
      `${counted(parents, "parent span is", "parent spans are")} missing (${cause}), so ${counted(orphans.length, "span stands", "spans stand")} at the top level.`,
  ].filter(Boolean);
  return (
    <>
      <Problem text={problem} />
      {wasReset && (
        <Problem text="The history of this context was replaced, as by a restore. It is shown as it is now." />
      )}
      {damaged.length > 0 && (
        <Problem
          text={`Damaged on the server, and missing here: entry ${damaged.slice(0, 10).join(", ")}${damaged.length > 10 ? " and more" : ""}. Tell the operator.`}
        />
      )}
      {isFull && (
        <p class="trace-gap warn">
          This trace is incomplete: the page has read the first {count(through)} of {count(latest)} entries,
          and stopped to save memory. <AllFailures contextId={contextId} />{" "}
          <button type="button" onClick={onMore}>
            Read more
          </button>
        </p>
      )}
      {sentences.length > 0 && <p class="trace-gap warn">This trace is incomplete. {sentences.join(" ")}</p>}
    </>
  );
}

/** The server counts what the page has not read. */
function AllFailures({ contextId }: { readonly contextId: string }): JSX.Element | null {
  const where = { "span.status": "error" };
  const { value } = useLoaded(
    (signal) => ledger.count({ context: contextId, key: "span", where, signal }),
    [contextId],
  );
  return value?.count ? (
    <a href={searchLink({ context: contextId, ...where })}>
      The whole trace has {counted(value.count, "failed span")}.
    </a>
  ) : null;
}
