import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { useAction } from "./loading.ts";
import { Problem } from "./parts.tsx";
import { Dialog } from "./dialog.tsx";

export type Copy = (name: string, read: (signal: AbortSignal) => string | Promise<string>) => void;

const shownMs = 3000;

/** Returns a function that copies a text, and the element that tells the outcome. */
export function useCopy(): [Copy, JSX.Element] {
  const { run, problem } = useAction();
  const [said, say] = useState("");
  const [byHand, setByHand] = useState<{ name: string; text: string }>();
  useEffect(() => {
    const timer = setTimeout(() => say(""), shownMs);
    return () => clearTimeout(timer);
  }, [said]);
  const copy: Copy = (name, read) =>
    run(async (signal) => {
      const text = await read(signal);
      try {
        await navigator.clipboard.writeText(text);
        say(`Copied ${name}.`);
      } catch {
        // Pages that come over plain HTTP from another machine have no clipboard.
        setByHand({ name, text });
      }
    });
  return [
    copy,
    <>
      <p class="copied" aria-live="polite">
        {said || undefined}
      </p>
      <Problem text={problem} />
      {byHand && (
        <Dialog title={`Copy ${byHand.name}`} onClose={() => setByHand(undefined)}>
          <label>
            The browser does not let this page copy. Press Ctrl+C.
            <textarea
              readOnly
              autofocus
              rows={6}
              value={byHand.text}
              onFocus={({ currentTarget }) => currentTarget.select()}
            />
          </label>
        </Dialog>
      )}
    </>,
  ];
}
