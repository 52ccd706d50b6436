import type { JSX } from "preact";
import { useRef, useState } from "preact/hooks";
import { splitLabel } from "../../src/core/labels.ts";
import { withoutControls } from "../../src/core/utf8.ts";
import { count } from "../shell/format.ts";
import { Menu } from "../shell/menu.tsx";
import { submitted, Text } from "../shell/parts.tsx";
import { go, parameters } from "../shell/router.ts";
import { type Choices, labelsOf } from "./choices.ts";

const namesShownMax = 12;
const valuesShownMax = 8;

interface LabelMenuProps {
  readonly choices: Choices | undefined;
  /** Returns the present address with these labels. */
  readonly linkWith: (labels: readonly string[]) => string;
}

/** Adds a label to the filters. Typing narrows the offers, and can give any other label. */
export function LabelMenu({ choices, linkWith }: LabelMenuProps): JSX.Element {
  const [typed, setTyped] = useState("");
  const linkOf = (label: string): string => linkWith(withLabel(parameters("label"), label));
  const wanted = typed.trim().toLowerCase();
  const offers = labelsOf(choices).filter((label) =>
    wanted.includes("=") ? label.toLowerCase().startsWith(wanted) : label.toLowerCase().includes(wanted),
  );
  const groups = [...Map.groupBy(offers, (label) => splitLabel(label).name)];
  const isCut = choices?.labels.some(({ hasMore }) => hasMore) === true || groups.length > namesShownMax;
  const shownMax = groups.length === 1 ? Infinity : valuesShownMax;
  const onlyOffer = offers.length === 1 && !typed.includes("=") ? offers[0] : undefined;
  const add = submitted(() => {
    go(linkOf(onlyOffer ?? typed.replace(/\s*=\s*/, "=").trim()));
    setTyped("");
  });
  const field = useRef<HTMLInputElement>(null);
  const showOnly = (name: string, event: Event): void => {
    // A click that reaches the menu closes it.
    event.stopPropagation();
    field.current?.focus();
    setTyped(`${name}=`);
  };
  return (
    <div class="label-menu">
      <Menu label="Label">
        <form onSubmit={add}>
          <input
            ref={field}
            aria-label="Label as name=value"
            placeholder="release=1.5"
            title="A name, an equals sign and a value, such as release=1.5"
            pattern={onlyOffer === undefined ? String.raw`\s*[^=\s][^=]*=.*` : ".*"}
            required
            maxLength={1024}
            autocomplete="off"
            autocapitalize="off"
            spellcheck={false}
            value={typed}
            onInput={({ currentTarget }) => setTyped(currentTarget.value)}
          />
          <button>Add</button>
        </form>
        {groups.slice(0, namesShownMax).flatMap(([name, own]) => [
          <b key={name}>
            <Text of={name} />
          </b>,
          ...own.slice(0, shownMax).map((label) => (
            <a
              key={label}
              href={linkOf(label)}
              aria-label={withoutControls(labelText(label))}
              title={withoutControls(label)}
              aria-current={parameters("label").includes(label)}
              onClick={() => setTyped("")}
            >
              <Text of={splitLabel(label).value} />
            </a>
          )),
          own.length > shownMax && (
            <button type="button" onClick={(event) => showOnly(name, event)}>
              {count(own.length - shownMax)} more
            </button>
          ),
        ])}
        {isCut && <small class="muted">There are more. Type any label as name=value.</small>}
        {choices !== undefined && offers.length === 0 && !isCut && (
          <small class="muted">These conversations have no {wanted && "such "}label.</small>
        )}
      </Menu>
    </div>
  );
}

/** Returns such as `release: 1.5`. The server refuses a text that is no label, so that stays as it is. */
export function labelText(label: string): string {
  if (!label.includes("=")) return label;
  const { name, value } = splitLabel(label);
  return `${name}: ${value || "not set"}`;
}

/** A turn has one release but several tags, so a label replaces the others of its name unless it is a tag. */
function withLabel(labels: readonly string[], label: string): string[] {
  const { name, value } = splitLabel(label);
  const isAdded = (other: string): boolean => name === "tag" && value !== "" && other !== "tag=";
  const kept = labels.filter((other) => !other.startsWith(`${name}=`) || isAdded(other));
  return [...new Set([...kept, label])];
}
