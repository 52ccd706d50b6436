import type { JSX } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { type Parent, Problem } from "./parts.tsx";
import { outage } from "./server.ts";

/** A modal dialog. The browser closes it on Escape, and gives the focus back. */
export function Dialog({
  title,
  onClose,
  children,
}: Parent & { readonly title: string; readonly onClose: () => void }): JSX.Element {
  const dialog = useRef<HTMLDialogElement>(null);
  // After the menu that opened it has moved the focus to its button.
  useEffect(() => dialog.current?.showModal(), []);
  return (
    <dialog ref={dialog} class="card" aria-label={title} onClose={onClose}>
      <div class="page">
        <div class="heading">
          <h2>{title}</h2>
          <button type="button" class="at-end" onClick={() => dialog.current?.close()}>
            Close
          </button>
        </div>
        {children}
        {/* The dialog covers the page's own notice. */}
        <Problem text={outage.value && `Waiting for the server: ${outage.value}`} />
      </div>
    </dialog>
  );
}
