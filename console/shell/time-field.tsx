import type { JSX } from "preact";
import { timeZone } from "./format.ts";
import { parameter } from "./router.ts";
import { fieldTime, parseTypedTime, timeForms } from "./typed-time.ts";

/** A field for a time of the address, in the reader's zone. Its form passes the text through `addressTime`. */
export function TimeField({
  name,
  label,
  hint,
}: Readonly<Record<"name" | "label" | "hint", string>>): JSX.Element {
  const given = parameter(name);
  const check = (input: HTMLInputElement): void => {
    const text = input.value.trim();
    input.setCustomValidity(text === "" || parseTypedTime(text) !== undefined ? "" : `Write ${timeForms}.`);
  };
  return (
    <label class="grow">
      {label} ({timeZone})
      <input
        key={given}
        name={name}
        defaultValue={fieldTime(given)}
        placeholder={hint}
        maxLength={100}
        autocomplete="off"
        autocapitalize="off"
        spellcheck={false}
        onInput={({ currentTarget }) => check(currentTarget)}
      />
    </label>
  );
}
