import type { JSX } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import type { Parent } from "../../shell/parts.tsx";

interface Props extends Parent {
  readonly title: string;
  /** Names the contents. When it changes, the panel takes the focus again. */
  readonly subject: string;
  /** Selects the button that has opened it. */
  readonly opener: string;
  readonly onClose: () => void;
}

/** As in input.css. */
const besideQuery = "(width >= 60rem)";
/** Escape has a meaning of its own within these. */
const escapeTakers = "textarea, input, .menu, dialog:modal";

/** A dialog beside the page, which stays usable. On a narrow screen it covers the page, and is modal. */
export function SidePanel({ title, subject, opener, onClose, children }: Props): JSX.Element {
  const dialog = useRef<HTMLDialogElement>(null);
  const now = useRef<{ button?: HTMLElement | null; onClose: () => void }>({ onClose }).current;
  now.onClose = onClose;
  useLayoutEffect(() => {
    now.button = document.querySelector<HTMLElement>(opener);
    dialog.current?.scrollTo(0, 0);
    dialog.current?.focus();
  }, [subject]);
  useLayoutEffect(() => {
    const panel = dialog.current;
    if (panel === null) return undefined;
    const beside = matchMedia(besideQuery);
    const show = (): void => {
      keepingPlace(now.button, () => {
        panel.close();
        if (beside.matches) panel.show();
        else panel.showModal();
      });
      panel.focus({ preventScroll: true });
    };
    const closeOnEscape = ({ key, target }: KeyboardEvent): void => {
      if (key === "Escape" && (target as Element).closest(escapeTakers) === null) now.onClose();
    };
    const listening = new AbortController();
    beside.addEventListener("change", show, { signal: listening.signal });
    document.addEventListener("keydown", closeOnEscape, { signal: listening.signal });
    show();
    return () => {
      listening.abort();
      keepingPlace(now.button, () => panel.close());
      now.button?.focus({ preventScroll: true });
    };
  }, []);
  return (
    <dialog ref={dialog} class="side-panel" aria-label={title} tabIndex={-1} onCancel={onClose}>
      <div class="heading">
        <h2>{title}</h2>
        <button type="button" class="apart" onClick={onClose}>
          Close
        </button>
      </div>
      {children}
    </dialog>
  );
}

/** The page's text wraps again when the panel comes or goes. */
function keepingPlace(anchor: Element | null | undefined, change: () => void): void {
  const top = anchor?.getBoundingClientRect().top ?? 0;
  change();
  if (anchor?.isConnected) scrollBy(0, anchor.getBoundingClientRect().top - top);
}
