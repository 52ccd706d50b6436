import type { JSX } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { periodOf } from "../chart/periods.ts";
import { submitted } from "../shell/parts.tsx";
import { go, searchLink } from "../shell/router.ts";
import { TimeField } from "../shell/time-field.tsx";
import { addressTime, fieldTime, timeParameter } from "../shell/typed-time.ts";
import { changed, type Changes, type Question, valueOf } from "./question.ts";

function presetsOf(nowMs: number): ReadonlyMap<string, string> {
  return new Map([
    ["", "Any time"],
    ["1h", "Last hour"],
    [timeParameter(periodOf(nowMs, "day").fromMs), "Today"],
    ["24h", "Last 24 hours"],
    ["7d", "Last 7 days"],
    ["30d", "Last 30 days"],
  ]);
}

const timeNames = ["since", "until"];
const typedRange = "typed";

interface FormProps {
  readonly question: Question;
  /** Called when a question is sent that the address already has. */
  readonly onRepeat: () => void;
}

/** Words, prefix and time. */
export function QuestionForm({ question, onRepeat }: FormProps): JSX.Element {
  const form = useRef<HTMLFormElement>(null);
  const [typingFor, setTypingFor] = useState<Question>();
  const since = valueOf(question, "since");
  const presets = presetsOf(Date.now());
  const isTyped =
    typingFor === question || !presets.has(since) || question.has("until") || question.has("time");
  // Back and links change the address, and the fields follow it.
  useLayoutEffect(() => {
    for (const input of form.current?.querySelectorAll("input") ?? []) {
      const value = valueOf(question, input.name);
      input.value = timeNames.includes(input.name) ? fieldTime(value) : value;
      input.setCustomValidity("");
    }
  }, [question]);

  const ask = (range: Changes): void => {
    const inputs = [...(form.current?.querySelectorAll("input") ?? [])];
    const typed = Object.fromEntries(
      inputs.map(({ name, value }) => [
        name,
        timeNames.includes(name) ? addressTime(value.trim()) : value.trim(),
      ]),
    );
    const link = searchLink(
      changed(question, { ...typed, ...(typed["prefix"] && { context: "" }), ...range }),
    );
    if (link === searchLink(Object.fromEntries(question))) onRepeat();
    else go(link);
  };
  const choose = (preset: string): void => {
    setTypingFor(preset === typedRange ? question : undefined);
    if (preset !== typedRange) ask({ since: preset, until: "", time: "" });
  };
  const input = (name: string, placeholder: string): JSX.Element => (
    <input name={name} defaultValue={valueOf(question, name)} placeholder={placeholder} spellcheck={false} />
  );
  return (
    <form
      ref={form}
      class="row question"
      role="search"
      aria-label="Entries"
      onSubmit={submitted(() => ask({}))}
    >
      <label class="question-words">Words{input("q", 'refund, or "an exact phrase"')}</label>
      <label class="grow">Context prefix{input("prefix", "all contexts")}</label>
      <label>
        Period
        <select value={isTyped ? typedRange : since} onChange={(event) => choose(event.currentTarget.value)}>
          {Array.from(presets, ([value, name]) => (
            <option value={value}>{name}</option>
          ))}
          <option value={typedRange}>From … until …</option>
        </select>
      </label>
      <button class="primary">Search</button>
      {isTyped && (
        <div class="row question-range">
          <TimeField name="since" label="From" hint="2026-12-24 18:30, or 2d" />
          <TimeField name="until" label="Until" hint="now" />
          <label class="grow">Field with the time{input("time", "time of the append")}</label>
        </div>
      )}
    </form>
  );
}
