import type { ComponentChildren, JSX } from "preact";
import type { Choices } from "./verdict.ts";

interface ChoiceProps {
  readonly choices: Choices;
  readonly choose: (change: Choices) => void;
}

/** The flags of `converge-ledger verify`. They are named, because the remedies in refusals name them. */
export function ChoiceFields({ choices, choose }: ChoiceProps): JSX.Element {
  return (
    <section class="card beside choices" aria-label="Choices">
      <Flag name="acceptIncomplete" choices={choices} choose={choose}>
        <b>Accept an incomplete chain</b> Or a conversation that lacks a part or a message.{" "}
        <code>--accept-incomplete</code>
      </Flag>
      <Flag name="complete" choices={choices} choose={choose}>
        <b>Refuse an extract</b> Of a conversation. <code>--complete</code>
      </Flag>
      <Flag name="requireCosignedContext" choices={choices} choose={choose}>
        <b>Require a cosigned context</b> Rules out a second history. Needs a policy.{" "}
        <code>--require-cosigned-context</code>
      </Flag>
      <label>
        <span>
          <b>Accept a generation</b> Of a context that began again. Needs a policy.{" "}
          <code>--accept-generation</code>
        </span>
        <textarea
          rows={1}
          spellcheck={false}
          placeholder="N, or CONTEXT@N on each line"
          value={choices.generations ?? ""}
          onInput={({ currentTarget }) => choose({ generations: currentTarget.value })}
        />
      </label>
    </section>
  );
}

function Flag({
  name,
  choices,
  choose,
  children,
}: ChoiceProps & {
  readonly name: "acceptIncomplete" | "complete" | "requireCosignedContext";
  readonly children: ComponentChildren;
}): JSX.Element {
  return (
    <label class="choice">
      <input
        type="checkbox"
        checked={choices[name] ?? false}
        onChange={({ currentTarget }) => choose({ [name]: currentTarget.checked })}
      />
      <span>{children}</span>
    </label>
  );
}
