import type { ComponentChildren, JSX } from "preact";
import { useState } from "preact/hooks";
import { count } from "./format.ts";
import { Text } from "./parts.tsx";

const shownAtFirst = 8;

/** Shows the first items, and the others on request. */
export function ShortList<Item>(props: {
  readonly name: string;
  readonly items: readonly Item[];
  readonly children: (item: Item) => ComponentChildren;
}): JSX.Element | null {
  const { name, items, children } = props;
  const [showsAll, setShowsAll] = useState(false);
  if (items.length === 0) return null;
  return (
    <ul class="things" aria-label={name}>
      {(showsAll ? items : items.slice(0, shownAtFirst)).map((item) => (
        <li>{children(item)}</li>
      ))}
      {items.length > shownAtFirst && (
        <li>
          <button type="button" onClick={() => setShowsAll(!showsAll)}>
            {showsAll ? "Show fewer" : `Show all ${count(items.length)}`}
          </button>
        </li>
      )}
    </ul>
  );
}

/** Shows the server's remarks, such as gaps and notices. */
export function Remarks(props: {
  readonly name: string;
  readonly tone: "problem" | "muted";
  readonly texts: readonly string[];
}): JSX.Element | null {
  if (props.texts.length === 0) return null;
  return (
    <ul class={`remarks ${props.tone}`} aria-label={props.name}>
      {props.texts.map((text) => (
        <li>
          <Text of={text} />
        </li>
      ))}
    </ul>
  );
}
