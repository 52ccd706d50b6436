/** Lets the arrow keys move the focus among the elements that match `selector` within the listener's element. */
export function moveFocus(event: KeyboardEvent, selector: string): void {
  if (event.key !== "ArrowDown" && event.key !== "ArrowUp") return;
  const stops = [...(event.currentTarget as Element).querySelectorAll<HTMLElement>(selector)];
  const index = stops.indexOf(event.target as HTMLElement);
  if (index < 0) return;
  event.preventDefault();
  stops[index + (event.key === "ArrowDown" ? 1 : -1)]?.focus();
}
