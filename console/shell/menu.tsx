import type { JSX } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { moveFocus } from "./move-focus.ts";
import type { Parent } from "./parts.tsx";

interface MenuProps extends Parent {
  readonly label: string;
  /** For screen readers, if the label is a sign such as `…`. */
  readonly name?: string;
}

const screenMarginPx = 8;

/** A button that unfolds its children. A link or button among them closes it, unless that is nested in another element. So does a form. */
export function Menu({ label, name, children }: MenuProps): JSX.Element {
  const [isOpen, setOpen] = useState(false);
  const menu = useRef<HTMLDivElement>(null);
  const button = useRef<HTMLButtonElement>(null);
  const items = useRef<HTMLDivElement>(null);

  useLayoutEffect(() => {
    if (!isOpen || items.current === null) return undefined;
    keepOnScreen(items.current);
    const closeFromOutside = ({ target }: Event): void => {
      if (!menu.current?.contains(target as Node)) setOpen(false);
    };
    const listening = new AbortController();
    for (const type of ["pointerdown", "keyup"])
      document.addEventListener(type, closeFromOutside, { signal: listening.signal });
    return () => listening.abort();
  }, [isOpen]);

  const close = (): void => {
    setOpen(false);
    if (menu.current?.contains(document.activeElement)) button.current?.focus();
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.key === "Escape") close();
    else if (isOpen) moveFocus(event, "a, button:enabled");
  };
  const onChoice = ({ target }: MouseEvent): void => {
    if ((target as Element).closest("a, button")?.parentElement === items.current) close();
  };
  return (
    <div ref={menu} class="menu" onKeyDown={onKeyDown}>
      <button
        ref={button}
        type="button"
        aria-label={name}
        aria-expanded={isOpen}
        onClick={() => setOpen(!isOpen)}
      >
        {label}
      </button>
      <div ref={items} class="menu-items" hidden={!isOpen} onClick={onChoice} onSubmit={close}>
        {children}
      </div>
    </div>
  );
}

function keepOnScreen(items: HTMLElement): void {
  items.style.translate = "";
  items.style.translate = `${Math.max(0, screenMarginPx - items.getBoundingClientRect().left)}px`;
}
