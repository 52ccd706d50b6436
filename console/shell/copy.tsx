import type { JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { encodeUtf8, withoutControls } from "../../src/core/utf8.ts";

/** Returns a command for a POSIX shell in which every word is text, and can be read as it will be run. */
export function commandLine(words: readonly string[]): string {
  const byte = (value: number): string => `\\x${value.toString(16).padStart(2, "0")}`;
  const quoted = (word: string): string => {
    if (/^[\w@%+:,./-][\w@%+=:,./-]*$/.test(word)) return word;
    if (withoutControls(word) === word && !/[\n\\]/.test(word)) return `'${word.replaceAll("'", "'\\''")}'`;
    return `$'${word.replaceAll(/[^\w ./=-]/gu, (char) => Array.from(encodeUtf8(char), byte).join(""))}'`;
  };
  return words.map(quoted).join(" ");
}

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
