/**
 * Labels on the page of a conversation: all in its head, and a change above its turn.
 *
 * @module
 */

import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import { labelOf } from "../../src/core/labels.ts";
import { withoutControls } from "../../src/core/utf8.ts";
import type { Message } from "../../src/readers/message.ts";
import { count } from "../shell/format.ts";
import { Text } from "../shell/parts.tsx";
import { conversationsLink } from "../shell/router.ts";
import { type LabelChange, labelledTurnsOf, labelValuesOf } from "./turn-labels.ts";

/** Of a name with more values, the newest are shown. */
const bounds = { folded: { labels: 8, values: 2 }, unfolded: { labels: 200, values: 20 } };
const changesMax = 3;

export function HeadLabels({ of: messages }: { readonly of: readonly Message[] }): JSX.Element | null {
  const named = useMemo(() => labelValuesOf(labelledTurnsOf(messages)), [messages]);
  const [isUnfolded, setUnfolded] = useState(false);
  if (named.length === 0) return null;
  const bound = isUnfolded ? bounds.unfolded : bounds.folded;
  const shown = named
    .flatMap(({ name, values }) => values.slice(-bound.values).map((value) => ({ name, value })))
    .slice(0, bound.labels);
  const left = named.reduce((sum, { values }) => sum + values.length, 0) - shown.length;
  return (
    <div class="chat-labels" role="group" aria-label="Labels">
      {shown.map((label) => (
        <LabelLink key={labelOf(label.name, label.value)} {...label} />
      ))}
      {isUnfolded && left > 0 && <span class="remark">and {count(left)} more</span>}
      {(isUnfolded || left > 0) && (
        <button
          key="fold"
          type="button"
          class="quiet"
          aria-expanded={isUnfolded}
          onClick={() => setUnfolded(!isUnfolded)}
        >
          {isUnfolded ? "Fewer" : `${count(left)} more`}
        </button>
      )}
    </div>
  );
}

/** Leads to the conversations with this label. */
export function LabelLink({ name, value }: { readonly name: string; readonly value: string }): JSX.Element {
  const label = labelOf(name, value);
  return (
    <a
      class="label-link"
      href={conversationsLink({ label })}
      title={`Conversations with ${withoutControls(label)}`}
    >
      <Text of={name} />{" "}
      <b>
        <Text of={value} />
      </b>
    </a>
  );
}

export function LabelChanges({ of: changes }: { readonly of: readonly LabelChange[] }): JSX.Element {
  const listed = (values: readonly string[]): JSX.Element => <Text of={values.join(", ") || "(none)"} />;
  return (
    <p class="label-changes remark">
      {changes.slice(0, changesMax).map(({ name, before, after }) => (
        <span>
          <Text of={name} /> changed from {listed(before)} to <b>{listed(after)}</b>
        </span>
      ))}
      {changes.length > changesMax && <span>and {count(changes.length - changesMax)} more</span>}
    </p>
  );
}
