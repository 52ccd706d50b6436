import type { JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { commandLine } from "../../src/core/command-line.ts";

/** Shows a command with a button that copies it. */
export function Command({
  words,
  name,
}: {
  readonly words: readonly string[];
  readonly name: string;
}): JSX.Element {
  return <Snippet text={commandLine(words)} name={name} />;
}

/** Shows lines of code with a button that copies them. */
export function Snippet({ text, name }: { readonly text: string; readonly name: string }): JSX.Element {
  const code = useRef<HTMLElement>(null);
  const [said, say] = useState("");
  useEffect(() => say(""), [text]);
  const copy = async (): Promise<void> => await navigator.clipboard.writeText(text);
  // Pages that come over plain HTTP from another machine have no clipboard.
  const select = (): void => {
    if (code.current !== null) getSelection()?.selectAllChildren(code.current);
    say("Selected: press Ctrl+C");
  };
  const onClick = (): void => {
    copy().then(() => say("Copied"), select);
  };
  return (
    <div class="command">
      <code ref={code}>{text}</code>
      <span class="muted" aria-live="polite">
        {said}
      </span>
      <button type="button" aria-label={`Copy ${name}`} onClick={onClick}>
        Copy
      </button>
    </div>
  );
}
