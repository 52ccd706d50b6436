import type { JSX } from "preact";
import { useRef, useState } from "preact/hooks";
import type { Operator } from "../../src/core/filter-text.ts";
import { useChoices } from "../filters/choices.ts";
import { LabelMenu, labelText } from "../filters/label-menu.tsx";
import { submitted, Text } from "../shell/parts.tsx";
import { go, searchLink } from "../shell/router.ts";
import { FieldOptions } from "./field-options.tsx";
import { fieldLabel, namedFields, ownFields, type Suggestions } from "./fields.ts";
import { changed, isField, type Question, withValue } from "./question.ts";

interface FiltersProps {
  readonly question: Question;
  readonly suggestions: Suggestions;
}

const typedField = "typed";
const operatorLabels: readonly (readonly [Operator, string])[] = [
  ["=", "is"],
  ["!=", "is not"],
  ["<", "is less than"],
  ["<=", "is at most"],
  [">", "is greater than"],
  [">=", "is at least"],
];

/** The filters of a question, each of which can be removed, and a form that adds one. */
export function Filters({ question, suggestions }: FiltersProps): JSX.Element {
  const [openFor, setOpenFor] = useState<Question>();
  const toggle = useRef<HTMLButtonElement>(null);
  const isOpen = openFor === question;
  const filters = [...question].filter(([name]) => isField(name) || name === "context" || name === "where");
  const labels = question.get("label") ?? [];
  const linkWith = (label: readonly string[]): string => searchLink(changed(question, { label }));
  const choices = useChoices({});
  // The control that was used leaves the page.
  const keepFocus = (): void => toggle.current?.focus();
  return (
    <>
      <div class="chips" role="group" aria-label="Filters">
        {filters.flatMap(([field, values]) =>
          values.map((value, index) => (
            <a
              key={`${field}=${value}`}
              class="chip chosen"
              href={searchLink(changed(question, { [field]: values.toSpliced(index, 1) }))}
              onClick={keepFocus}
            >
              <span class="unseen">Remove </span>
              <Text of={chipText(field, value, index)} />
              <span aria-hidden="true">×</span>
            </a>
          )),
        )}
        {labels.map((label) => (
          <a
            key={label}
            class="chip chosen"
            href={linkWith(labels.filter((other) => other !== label))}
            onClick={keepFocus}
          >
            <span class="unseen">Remove </span>
            <Text of={labelText(label)} />
            <span aria-hidden="true">×</span>
          </a>
        ))}
        <button
          ref={toggle}
          type="button"
          class="chip"
          aria-expanded={isOpen}
          onClick={() => setOpenFor(isOpen ? undefined : question)}
        >
          Add a filter
        </button>
        {choices !== undefined && choices.labels.length > 0 && (
          <LabelMenu choices={choices} linkWith={linkWith} />
        )}
        {question.size > 0 && (
          <a href={searchLink()} onClick={keepFocus}>
            Clear all
          </a>
        )}
      </div>
      {isOpen && <NewFilter question={question} suggestions={suggestions} onDone={keepFocus} />}
    </>
  );
}

function chipText(field: string, value: string, index: number): string {
  if (field === "where") return value;
  return index === 0 ? `${fieldLabel(field)}: ${value}` : `or ${value}`;
}

function NewFilter({ question, suggestions, onDone }: FiltersProps & { onDone: () => void }): JSX.Element {
  const [field, setField] = useState("key");
  const [operator, setOperator] = useState("=");
  const linkTo = (name: string, value: string): string => {
    if (operator === "=" || name === "context")
      return searchLink(changed(question, withValue(question, name, value)));
    return searchLink(changed(question, withValue(question, "where", name + operator + value)));
  };
  const onSubmit = submitted((typed) => {
    const name = field === typedField ? typed("field").trim() : field;
    onDone();
    go(linkTo(isField(name) || name === field ? name : `json.${name}`, typed("value")));
  });
  const values = [...(suggestions.get(field) ?? [])].filter((value) => !question.get(field)?.includes(value));
  return (
    <form class="new-filter" aria-label="New filter" onSubmit={onSubmit}>
      <div class="row">
        <label>
          Field
          <select value={field} onChange={(event) => setField(event.currentTarget.value)}>
            <FieldOptions named={namedFields} found={ownFields(suggestions)} />
            <option value={typedField}>Another field…</option>
          </select>
        </label>
        {field === typedField && (
          <label class="grow">
            Name
            <input name="field" placeholder="json.order.status, meta.tenant or cause" required />
          </label>
        )}
        {field !== "context" && (
          <label>
            Comparison
            <select value={operator} onChange={(event) => setOperator(event.currentTarget.value)}>
              {operatorLabels.map(([sign, label]) => (
                <option value={sign}>{label}</option>
              ))}
            </select>
          </label>
        )}
        <label class="grow">
          Value
          <input name="value" autocomplete="off" spellcheck={false} required />
        </label>
        <button>Add</button>
      </div>
      {field !== typedField && (
        <div class="chips" role="group" aria-label="Suggested values" onClick={onDone}>
          {values.map((value) => (
            <a class="chip" href={linkTo(field, value)}>
              <Text of={value} />
            </a>
          ))}
          <a href={searchLink(changed(question, { group_by: field }))}>List the most frequent values</a>
        </div>
      )}
    </form>
  );
}
