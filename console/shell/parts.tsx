/**
 * What all pages are made of.
 *
 * @module
 */

import type { ComponentChildren, JSX } from "preact";
import { useEffect } from "preact/hooks";
import { withoutControls } from "../../src/core/utf8.ts";
import { ageText, dateOf, durationText, exactDuration, exactTime, localTime, utcTime } from "./format.ts";
import { showsExact } from "./preferences.ts";

export interface Parent {
  readonly children?: ComponentChildren;
}

/** Text that somebody has stored. Characters that would hide or reorder text show as `\uXXXX`. */
export function Text({ of }: { readonly of: string }): JSX.Element {
  // Tabs, line ends of Windows, and joiners within emoji and the scripts that need them are part of ordinary text.
  const ordinary =
    /(\t|\r\n|(?<=[\p{Extended_Pictographic}\p{Emoji_Modifier}\p{M}\p{sc=Arabic}])[\u200c\u200d])/u;
  const shown = of.split(ordinary).map((part, index) => (index % 2 === 0 ? withoutControls(part) : part));
  return <bdi>{shown.join("")}</bdi>;
}

/** The title of a page; children stand beside it. */
export function Heading({ title, children }: Parent & { readonly title: string }): JSX.Element {
  useEffect(() => {
    document.title = `${withoutControls(title)} · Converge Ledger`;
  }, [title]);
  return (
    <div class="heading">
      <h1>
        <Text of={title} />
      </h1>
      {children}
    </div>
  );
}

export function Problem(props: {
  readonly text: string | undefined;
  readonly onRetry?: (() => void) | undefined;
}): JSX.Element | null {
  const { text, onRetry } = props;
  return text ? (
    <p class="problem" role="alert">
      <Text of={text} />
      {onRetry && (
        <>
          {" "}
          <button type="button" onClick={onRetry}>
            Try again
          </button>
        </>
      )}
    </p>
  ) : null;
}

export type Tone = "good" | "warn" | "bad" | "plain";

export function Badge({ tone, children }: Parent & { readonly tone: Tone }): JSX.Element {
  return <span class={`badge ${tone}`}>{children}</span>;
}

type TimeProps = ({ readonly ns: bigint } | { readonly of: Date | undefined }) & {
  /** Shows `5 min ago`, or a short date. */
  readonly relative?: boolean;
  readonly withoutDate?: boolean;
};

/** A time in the reader's zone, with UTC on hover. */
export function Time(props: TimeProps): JSX.Element {
  const date = "ns" in props ? dateOf(props.ns) : props.of;
  if (date === undefined) return <Unknown />;
  const whole = showsExact.value ? exactTime(date) : localTime(date);
  const text = props.withoutDate ? whole.slice(11) : whole;
  return (
    <time dateTime={date.toISOString()} title={utcTime(date)}>
      {props.relative && !showsExact.value ? ageText(date, new Date()) : text}
    </time>
  );
}

export function Duration({ ms }: { readonly ms: number | undefined }): JSX.Element {
  return ms === undefined ? <Unknown /> : <span title={exactDuration(ms)}>{durationText(ms)}</span>;
}

export function Unknown(): JSX.Element {
  return (
    <span class="muted" title="Not known">
      –
    </span>
  );
}

/** A column is its name, or its name and its classes: `number`, and `wide` for one that phones leave out. */
type Column = string | readonly [name: string, classes: string];

export function Table({
  name,
  columns,
  children,
}: Parent & { readonly name: string; readonly columns: readonly Column[] }): JSX.Element {
  const heads = columns.map((column) => (typeof column === "string" ? [column, ""] : column));
  return (
    <div class="card flush">
      <table aria-label={name}>
        <thead>
          <tr>
            {heads.map(([head, classes]) => (
              <th scope="col" class={classes}>
                {head}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>{children}</tbody>
      </table>
    </div>
  );
}

/** Returns a handler of a form that gets the text of its fields by name. */
export function submitted(
  handle: (field: (name: string) => string, form: HTMLFormElement) => void,
): (event: SubmitEvent) => void {
  return (event) => {
    event.preventDefault();
    const form = event.currentTarget as HTMLFormElement;
    const data = new FormData(form);
    handle((name) => (data.get(name) ?? "") as string, form);
  };
}
