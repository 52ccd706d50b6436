/**
 * What keeps the page small, however large a payload is: parts and folds.
 *
 * @module
 */

import type { ComponentChildren, JSX } from "preact";
import { useLayoutEffect, useMemo, useState } from "preact/hooks";
import { count } from "../shell/format.ts";
import { type Parent, Text } from "../shell/parts.tsx";
import { showsExact } from "../shell/preferences.ts";
import { partOf } from "../../src/core/json-view.ts";

interface PagedProps {
  /** `show` is called again only for another part, or if this changes. */
  readonly of: unknown;
  readonly step: number;
  readonly show: (from: number, to: number) => readonly [shown: ComponentChildren, total: number];
}

/** Shows `step` items at a time. */
export function Paged({ of, step, show }: PagedProps): JSX.Element {
  const [part, setPart] = useState(1);
  const [shown, total] = useMemo(() => show((part - 1) * step, part * step), [of, part, showsExact.value]);
  const last = Math.ceil(total / step) || 1;
  const turn = (to: number): void => setPart(Math.max(1, Math.min(last, Math.trunc(to))));
  if (part > last) turn(last);
  return (
    <>
      {last > 1 && (
        <div class="parts">
          <label>
            Part
            <input
              type="number"
              min={1}
              max={last}
              value={part}
              onInput={({ currentTarget: { value } }) => value && turn(Number(value))}
            />
            of {count(last)}
          </label>
          <button type="button" onClick={() => turn(part - 1)}>
            Previous part
          </button>
          <button type="button" onClick={() => turn(part + 1)}>
            Next part
          </button>
        </div>
      )}
      <div key={part}>{shown}</div>
    </>
  );
}

interface FoldProps extends Parent {
  readonly head: ComponentChildren;
  /** Unfolds it whenever this becomes true. */
  readonly opens?: boolean;
}

/** Its children exist only while it is open. */
export function Fold({ head, opens = false, children }: FoldProps): JSX.Element {
  const [isOpen, setOpen] = useState(opens);
  useLayoutEffect(() => {
    if (opens) setOpen(true);
  }, [opens]);
  return (
    <details open={isOpen} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>{head}</summary>
      {isOpen && <div class="inside">{children}</div>}
    </details>
  );
}

export function LongText<Source>({
  of,
  read,
}: {
  readonly of: Source;
  readonly read: (source: Source) => string;
}): JSX.Element {
  return (
    <Paged
      of={of}
      step={4000}
      show={(from, to) => {
        const text = read(of);
        return [
          <p class="written">
            <Text of={partOf(text, from, to)} />
          </p>,
          text.length,
        ];
      }}
    />
  );
}

export function PlainText({ of }: { readonly of: string }): JSX.Element {
  return <LongText of={of} read={String} />;
}
