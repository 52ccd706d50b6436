import type { JSX } from "preact";
import { useEffect, useRef } from "preact/hooks";
import type { ErasureReport } from "../../src/client/erasure-report.ts";
import { withoutUserTexts } from "../../src/answers/erasure/without-user-text.ts";
import { counted } from "../shell/format.ts";
import { Remarks, ShortList } from "../shell/lists.tsx";
import { Problem } from "../shell/parts.tsx";
import { extentText, pendingTexts, Place, reasonOf } from "./erasure-parts.tsx";
import type { Outcome } from "./erasure.ts";

/** What an erasure has erased, and what remains. */
export function ErasureResult(props: {
  readonly outcome: Outcome;
  readonly onRepeat: () => void;
}): JSX.Element {
  const { report, problem } = props.outcome;
  const verdict = useRef<HTMLParagraphElement>(null);
  useEffect(() => verdict.current?.focus(), []);
  const isComplete = report?.complete === true;
  const tone = isComplete ? (report.stays.length === 0 ? "good" : "warn") : "bad";
  return (
    <div class="erasing page">
      <p ref={verdict} tabIndex={-1} role="status" class={`caution ${tone}`}>
        <strong>{isComplete ? completeText(report) : "The erasure is not complete."}</strong>
      </p>
      <Problem text={problem} />
      {report !== undefined && (
        <div class="sides">
          <Erased report={report} />
          <Remains report={report} />
        </div>
      )}
      {!isComplete && (
        <p>
          <button type="button" class="primary" onClick={props.onRepeat}>
            Plan the rest
          </button>
        </p>
      )}
    </div>
  );
}

function completeText(report: ErasureReport): string {
  const extent = extentText(report);
  const erased = extent === "" ? "Nothing was left to erase." : `Erased: ${extent}.`;
  if (report.stays.length === 0) return erased;
  return `${erased} Related data remains in ${counted(report.stays.length, "place")}.`;
}

function Erased({ report }: { readonly report: ErasureReport }): JSX.Element {
  const records = new Map<string, number>();
  for (const { context, from, to } of report.erased)
    records.set(context, (records.get(context) ?? 0) + to - from + 1);
  return (
    <section>
      <h3>What was erased</h3>
      {records.size === 0 && <p class="muted">Nothing.</p>}
      <ShortList name="Erased" items={[...records]}>
        {([context, amount]) => <Place context={context} note={counted(amount, "record")} />}
      </ShortList>
    </section>
  );
}

function Remains({ report }: { readonly report: ErasureReport }): JSX.Element {
  const limits = [
    ...withoutUserTexts(report),
    ...report.notices,
    ...report.remnants.map(({ place, remedy }) => `${place}: ${remedy}`),
    "anything that this token may not read stays",
    "exports and saved evidence stay, and so do earlier backups until you back up to the same place again",
  ];
  const stays = report.stays.map((stay) => ({ context: stay.context, note: reasonOf(stay) }));
  const unerased = unerasedOf(report).map((context) => ({
    context,
    note: "planned, but not reported as erased",
  }));
  return (
    <section>
      <h3>What remains</h3>
      <Remarks name="Gaps" tone="problem" texts={[...report.gaps, ...pendingTexts(report)]} />
      <ShortList name="Remains" items={[...unerased, ...stays]}>
        {(place) => <Place {...place} />}
      </ShortList>
      <Remarks name="Limits" tone="muted" texts={limits} />
    </section>
  );
}

function unerasedOf({ complete, conversations, otherParts, erased }: ErasureReport): string[] {
  if (complete) return [];
  const parts = [...conversations.flatMap((conversation) => conversation.parts), ...otherParts];
  const left = new Set(parts.filter(({ alreadyErased }) => !alreadyErased).map(({ context }) => context));
  for (const { context } of erased) left.delete(context);
  return [...left];
}
