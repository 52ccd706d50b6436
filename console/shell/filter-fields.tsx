/**
 * The fields of a form whose values are parameters of the address.
 *
 * @module
 */

import type { JSX } from "preact";
import { parameter } from "./router.ts";

interface Named {
  readonly name: string;
  readonly label: string;
}

export function FilterField({ name, label, hint }: Named & { readonly hint: string }): JSX.Element {
  const given = parameter(name);
  return (
    <label class="grow">
      {label}
      <input
        key={given}
        name={name}
        defaultValue={given}
        placeholder={hint}
        maxLength={1024}
        autocomplete="off"
        autocapitalize="off"
      />
    </label>
  );
}

/** `options` has the labels by value, and `unset` that of no value. A choice submits the form. */
export function FilterChoice({
  name,
  label,
  options,
  unset = "All",
}: Named & { readonly options: Readonly<Record<string, string>>; readonly unset?: string }): JSX.Element {
  return (
    <label class="grow">
      {label}
      <select
        name={name}
        value={parameter(name)}
        onChange={({ currentTarget }) => currentTarget.form?.requestSubmit()}
      >
        <option value="">{unset}</option>
        {Object.entries(options).map(([value, text]) => (
          <option value={value}>{text}</option>
        ))}
      </select>
    </label>
  );
}
