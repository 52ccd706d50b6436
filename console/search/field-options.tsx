import type { JSX } from "preact";
import { withoutControls } from "../../src/core/utf8.ts";

interface FieldOptionsProps {
  /** The label of each field. */
  readonly named: ReadonlyMap<string, string>;
  readonly found: readonly string[];
}

/** The options of a `select`: fields with a label, and then fields of the hits. */
export function FieldOptions({ named, found }: FieldOptionsProps): JSX.Element {
  const others = [...new Set(found)].filter((field) => !named.has(field));
  return (
    <>
      {Array.from(named, ([field, label]) => (
        <option value={field}>{label}</option>
      ))}
      {others.length > 0 && (
        <optgroup label="Fields of the hits">
          {others.map((field) => (
            <option value={field}>{withoutControls(field)}</option>
          ))}
        </optgroup>
      )}
    </>
  );
}
