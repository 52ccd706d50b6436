import type { JSX } from "preact";
import type { Choices } from "./verdict.ts";

/** The flags of `converge-ledger verify`. They are named, because the remedies in refusals name them. */
export function ChoiceFields({
  choices,
  choose,
}: {
  readonly choices: Choices;
  readonly choose: (change: Choices) => void;
}): JSX.Element {
  return (
    <section class="card beside choices" aria-label="Choices">
      <label class="choice">
        <input
          type="checkbox"
          checked={choices.acceptIncomplete ?? false}
          onChange={({ currentTarget }) => choose({ acceptIncomplete: currentTarget.checked })}
        />
        <span>
          <b>Accept an incomplete chain</b> Or a conversation that lacks a part or a message.{" "}
          <code>--accept-incomplete</code>
        </span>
      </label>
      <label class="choice">
        <input
          type="checkbox"
          checked={choices.complete ?? false}
          onChange={({ currentTarget }) => choose({ complete: currentTarget.checked })}
        />
        <span>
          <b>Refuse an extract</b> Of a conversation. <code>--complete</code>
        </span>
      </label>
      <label class="choice">
        <input
          type="checkbox"
          checked={choices.requireCosignedContext ?? false}
          onChange={({ currentTarget }) => choose({ requireCosignedContext: currentTarget.checked })}
        />
        <span>
          <b>Require a cosigned context</b> Rules out a second history. Needs a policy.{" "}
          <code>--require-cosigned-context</code>
        </span>
      </label>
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
