/**
 * The filters that the list and Usage share. The period and the environment are in the top bar.
 *
 * @module
 */

import type { JSX } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { limits } from "../../src/core/limits.ts";
import { withoutControls } from "../../src/core/utf8.ts";
import { type Parent, submitted, Text } from "../shell/parts.tsx";
import { changedLink, environment, go, parameter, parameters } from "../shell/router.ts";
import type { Choices } from "./choices.ts";
import { LabelMenu, labelText } from "./label-menu.tsx";

/** A parameter of the address that narrows the page. */
export interface Chip {
  readonly name: string;
  readonly label: string;
  readonly text: string;
}

/** Children stand at the end of the row. */
export function FilterRow({
  choices,
  children,
}: Parent & { readonly choices: Choices | undefined }): JSX.Element {
  return (
    <div class="filter-row" role="group" aria-label="Narrow by">
      <AgentChoice agents={choices?.agents ?? []} />
      {(choices?.agents.length ?? 0) >= limits.filterChoicesMax && (
        <TypedFilter name="agent" label="Other agent" hint="Other agent" />
      )}
      <TypedFilter name="user" label="User" hint="User id" />
      <LabelMenu choices={choices} linkWith={(label) => changedLink({ label })} />
      {children}
    </div>
  );
}

/** The given filters and the labels, each with a link that removes it. */
export function Chips({ of: chips }: { readonly of: readonly Chip[] }): JSX.Element | null {
  const labels = parameters("label");
  const shownLabels = labels.filter((label) => label !== environment.value);
  const removal = (link: string, text: string): JSX.Element => (
    <a class="chip chosen" href={link} title="Remove this filter">
      <span>
        <span class="unseen">Remove </span>
        <Text of={text} />
      </span>
      <span aria-hidden="true">×</span>
    </a>
  );
  const amount = chips.length + shownLabels.length;
  if (amount === 0) return null;
  const withoutChips = Object.fromEntries(chips.map(({ name }) => [name, ""]));
  return (
    <nav class="chips" aria-label="Filters">
      {shownLabels.map((label) =>
        removal(changedLink({ label: labels.filter((other) => other !== label) }), labelText(label)),
      )}
      {chips.map(({ name, label, text }) => removal(changedLink({ [name]: "" }), `${label}: ${text}`))}
      {amount > 1 && <a href={changedLink({ ...withoutChips, label: environment.value })}>Remove all</a>}
    </nav>
  );
}

function AgentChoice({ agents }: { readonly agents: readonly string[] }): JSX.Element {
  const chosen = parameter("agent");
  // The choices stay in their places while one of them narrows the counts, so that the arrow keys can pass through them.
  const seen = useRef(new Set<string>()).current;
  for (const agent of ["", ...agents, chosen]) seen.add(agent);
  return (
    <select
      class={chosen === "" ? "" : "chosen"}
      aria-label="Agent"
      value={chosen}
      onChange={({ currentTarget }) => go(changedLink({ agent: currentTarget.value }))}
    >
      {Array.from(seen, (agent) => (
        <option key={agent} value={agent}>
          {agent === "" ? "All agents" : withoutControls(agent)}
        </option>
      ))}
    </select>
  );
}

/** The field is emptied once the address has its value. */
function TypedFilter({
  name,
  label,
  hint,
}: Readonly<Record<"name" | "label" | "hint", string>>): JSX.Element {
  const form = useRef<HTMLFormElement>(null);
  useLayoutEffect(() => form.current?.reset(), [parameter(name)]);
  return (
    <form ref={form} onSubmit={submitted((field) => go(changedLink({ [name]: field(name).trim() })))}>
      <input
        name={name}
        aria-label={label}
        placeholder={hint}
        required
        maxLength={1024}
        autocomplete="off"
        autocapitalize="off"
        spellcheck={false}
        enterkeyhint="search"
      />
    </form>
  );
}
