import { h, type JSX } from "preact";
import type { Markup } from "../../src/answers/evidence/markup.ts";
import { Badge } from "../shell/parts.tsx";
import type { ConversationVerdict } from "./verdict.ts";

export function ConversationSummary({ verdict }: { readonly verdict: ConversationVerdict }): JSX.Element {
  const [tone, label] = verdict.isDisputed
    ? (["warn", "read differently"] as const)
    : verdict.isAccepted
      ? (["good", verdict.isExtract ? "signed extract" : "signed"] as const)
      : (["bad", "not accepted"] as const);
  return (
    <div class="card page">
      <p>
        <Badge tone={tone}>{label}</Badge>
      </p>
      <div class="record">{drawn(verdict.report.verdict)}</div>
    </div>
  );
}

export function ConversationRecord({ verdict }: { readonly verdict: ConversationVerdict }): JSX.Element {
  return <div class="record">{drawn(verdict.report.record)}</div>;
}

/** Nothing of the file's own page is used: the elements are made from its proven entries. */
function drawn({ tag, attributes, children }: Markup): JSX.Element {
  return h(
    tag,
    attributes,
    children.map((child) => (typeof child === "string" ? child : drawn(child))),
  );
}
